using Akka.Event;
using Akka.Zab.Sessions;

namespace Akka.Zab.Admin.Security;

/// <summary>
/// Logs failed logins, refusals and operator actions. The first two are rate-limited, each by itself, so that they cannot crowd out
/// each other or an action.
/// </summary>
/// <param name="log">The server's log.</param>
/// <param name="audit">The audit log; null if it is off.</param>
internal sealed class SecurityLog(ILoggingAdapter log, AuditLog? audit)
{
    const int MaxLength = 300;

    readonly LogBudget _logins = new(TimeProvider.System), _refusals = new(TimeProvider.System);

    /// <summary>Names only a configured user, because an unknown name may be a password in the wrong field.</summary>
    public void FailedLogin(Caller caller)
    {
        var user = caller.Password == PasswordCheck.Wrong ? caller.User : "";
        audit?.LogFailedLogin(user, caller.Remote);
        if (_logins.TryTake(out var suppressed))
            log.Warning("Failed login from {0}: {1}.{2}", caller.Remote, user == "" ? "unknown user" : $"wrong password for {Clean(user)}", Note(suppressed));
    }

    /// <summary>Logs a request that the caller's role or permissions do not allow.</summary>
    public void Refused(Caller caller, string action)
    {
        if (!_refusals.TryTake(out var suppressed)) return;
        audit?.LogAction(caller.Logins, caller.Remote, Clean(action), "failure");
        log.Warning("Refused for {0} from {1}: {2}.{3}", NameOf(caller), caller.Remote, Clean(action), Note(suppressed));
    }

    /// <summary>Logs an operator action that was allowed.</summary>
    /// <param name="succeeded">Null if the outcome is unknown.</param>
    public void Action(Caller caller, string action, bool? succeeded)
    {
        var result = succeeded switch { true => "success", false => "failure", null => "invoked" };
        audit?.LogAction(caller.Logins, caller.Remote, Clean(action), result);
        log.Info("Operator action by {0} from {1}: {2} ({3}).", NameOf(caller), caller.Remote, Clean(action), result);
    }

    static string NameOf(Caller caller) => caller.IsKnown ? Clean(string.Join(" and ", caller.Logins)) : "a caller without a verified login";

    static string Clean(string text) => AuditLog.OneLine(text.Length > MaxLength ? $"{text[..MaxLength]}..." : text);

    static string Note(long suppressed) => suppressed == 0 ? "" : $" {suppressed} earlier entries were suppressed.";
}
