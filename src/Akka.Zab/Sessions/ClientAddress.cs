using System.Net;
using Akka.Actor;
using Akka.Zab.Client;
using Akka.Zab.Tree;

namespace Akka.Zab.Sessions;

/// <summary>The scheme <c>ip</c>: a connection is known by the address that it comes from.</summary>
internal static class ClientAddress
{
    /// <param name="remote">Where the client is: address and port of a socket, or the path of an actor.</param>
    /// <returns>
    /// Its IP address. An actor has none, because any process can claim any path; a remote one gets an
    /// <see cref="Identities.ActorSystem"/>, which grants nothing.
    /// </returns>
    public static Identities Identify(string remote)
    {
        if (remote.Contains("://", StringComparison.Ordinal) && ActorPath.TryParseAddress(remote, out var system) && system.HasGlobalScope)
            return Identities.None.With(new Identity(Identities.ActorSystem, system.ToString()));
        if (!remote.Contains(':') || !IPEndPoint.TryParse(remote, out var endPoint)) return Identities.None;
        var address = endPoint.Address;
        if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
        return Identities.None.With(new Identity(Identities.Ip, address.ToString()));
    }
}
