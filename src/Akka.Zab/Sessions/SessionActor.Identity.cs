using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client;
using Akka.Zab.Client.Sasl;
using Akka.Zab.Replica;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>
/// Whom a connection is known as: its address and its certificate from the start, then whatever the client proves with
/// <c>digest</c> or SASL.
/// </summary>
internal sealed partial class SessionActor
{
    private Identities _who;
    private ISaslServer? _login;

    private bool IsKnownAsRequired()
    {
        if (_settings.RequiredSchemes.Count == 0) return true;
        foreach (var scheme in _settings.RequiredSchemes)
            if (_who.Has(scheme)) return true;
        return false;
    }

    private Reply Authenticate(AddAuth auth)
    {
        if (auth.Scheme == Identities.Digest && _settings.Digest)
        {
            Recognise(ClientIdentities.With(_who, auth.Credentials, _settings.SuperDigest));
            return DoneReply.Instance;
        }
        // A connection is known by its address from the start; to say so changes nothing, as with ZooKeeper.
        if (auth.Scheme == Identities.Ip) return DoneReply.Instance;
        // So is the owner of a certificate, who has proved it to the port.
        if (auth.Scheme == Identities.X509 && _who.Has(Identities.X509)) return DoneReply.Instance;
        _settings.Metrics.LoginsRefused.Add(1);
        return new ErrorReply(ZabError.AuthFailed);
    }

    private Reply Authenticate(SaslLogin request)
    {
        if (_settings.Sasl is not { } sasl) return new SaslReply(null);
        // The protocol does not name the mechanism, but the first token does.
        _login ??= sasl.Kerberos is { } kerberos && request.Token is [KerberosServer.FirstByte, ..]
            ? new KerberosServer(kerberos)
            : new DigestMd5Server(sasl.HashOf, _settings.FillRandom);
        var step = _login.Take(request.Token);
        if (step.State == SaslState.Failed) return Refuse(sasl, step.Text);
        if (step.State == SaslState.Done)
        {
            var who = _who.With(new Identity(Identities.Sasl, step.Text));
            Recognise(sasl.IsSuper(step.Text) ? ClientIdentities.AsSuper(who) : who);
        }
        return new SaslReply(step.Token);
    }

    private Reply Refuse(SaslSettings sasl, string why)
    {
        _settings.Metrics.LoginsRefused.Add(1);
        Context.GetLogger().Info("The SASL login of session 0x{0:x} is refused: {1}.", _sessionId, why);
        var required = _settings.RequiredSchemes.Contains(Identities.Sasl);
        if (sasl.AllowFailed && !required) return new SaslReply(null);
        return new ErrorReply(required ? ZabError.SessionClosedRequireAuth : ZabError.AuthFailed);
    }

    /// <summary>
    /// The client has proved who it is. That counts from now on, and for writes before it in the same run, as with
    /// ZooKeeper.
    /// </summary>
    private void Recognise(Identities who)
    {
        if (!ReferenceEquals(who, _who)) _neighbours.Replica.Tell(new IdentitiesChanged(_connection, who));
        _who = who;
    }
}
