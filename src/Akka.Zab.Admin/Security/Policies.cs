using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace Akka.Zab.Admin.Security;

/// <summary>The authorization policies of the HTTP port. A route that names no policy, and is not anonymous, is denied.</summary>
internal static class Policies
{
    /// <summary>Metrics and the AdminServer's commands.</summary>
    public const string Monitor = "monitor";

    /// <summary>Znodes and the console. The ACLs then decide what the caller may read and write.</summary>
    public const string Read = "read";

    /// <summary>Actions that disturb clients. They need a login even on a loopback port.</summary>
    public const string Operate = "operate";

    /// <summary>Snapshot downloads, which bypass all ACLs and contain the session passwords.</summary>
    public const string Snapshot = "snapshot";

    const string LogIn = "Log in as the superuser or as one of akka.zab.admin.users, or present a client certificate.";

    public static void Configure(AuthorizationOptions options, Exposure exposure)
    {
        var port = new CallerRequirement(caller => CheckPort(exposure, caller));
        options.AddPolicy(Monitor, policy => policy.AddRequirements(port));
        options.AddPolicy(Read, policy => policy.AddRequirements(port));
        options.AddPolicy(Operate, policy => policy.AddRequirements(port, new CallerRequirement(CheckLogin)));
        options.AddPolicy(Snapshot, policy => policy.AddRequirements(port, new CallerRequirement(CheckSnapshot)));
        // The default policy applies to RequireAuthorization() without a name, which is as much a mistake as no policy at all.
        options.FallbackPolicy = options.DefaultPolicy = new AuthorizationPolicy(
            [new CallerRequirement(static _ => new Denial(StatusCodes.Status403Forbidden, "This route has no authorization policy, so it is denied."))], []);
    }

    static Denial? CheckPort(Exposure exposure, Caller caller) => exposure switch
    {
        Exposure.Loopback => null,
        Exposure.Tls => caller.IsKnown ? null : new Denial(StatusCodes.Status401Unauthorized, LogIn),
        _ => new Denial(
            StatusCodes.Status403Forbidden,
            "This port is open to other machines and has no TLS, so it serves only /health. Give the server a certificate, or set akka.zab.admin.host to localhost."),
    };

    static Denial? CheckLogin(Caller caller) => caller.IsKnown
        ? null
        : new Denial(caller.IsAnonymous ? StatusCodes.Status401Unauthorized : StatusCodes.Status403Forbidden, LogIn);

    static Denial? CheckSnapshot(Caller caller) => caller switch
    {
        { IsSuper: true } => null,
        { IsAnonymous: true } => new Denial(
            StatusCodes.Status401Unauthorized, "Log in as the superuser: a snapshot contains the data of all znodes.", "snapshot"),
        _ => new Denial(
            StatusCodes.Status403Forbidden, "Only the superuser gets a snapshot, because it contains the data of all znodes.", "snapshot"),
    };
}
