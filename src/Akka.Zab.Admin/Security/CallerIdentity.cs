using System.Security.Claims;

namespace Akka.Zab.Admin.Security;

/// <summary>The caller as an ASP.NET Core identity. It counts as authenticated only if the login was verified.</summary>
internal sealed class CallerIdentity(Caller caller)
    : ClaimsIdentity([new Claim(ClaimTypes.Name, caller.Key)], caller.IsKnown ? CallerAuthentication.Scheme : null)
{
    public Caller Caller => caller;

    /// <summary>Returns the caller of a request or of a console circuit.</summary>
    public static Caller Of(ClaimsPrincipal user) => user.Identity is CallerIdentity identity
        ? identity.Caller
        : throw new InvalidOperationException("The request has not passed the HTTP port's authentication.");
}
