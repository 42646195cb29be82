using Akka.Zab.Client;

namespace Akka.Zab.Extensions;

/// <summary>The options of a host's client that takes its servers from <c>akka.zab.client</c>.</summary>
internal static class InheritedOptions
{
    private static readonly ZabClientOptions Defaults = new();

    /// <summary>Takes each option that the host has left at its default from the actor system's settings.</summary>
    public static ZabClientOptions Merge(ZabClientOptions host, ZabClientOptions system)
    {
        return host with
        {
            Chroot = Pick(static options => options.Chroot),
            SessionTimeout = Pick(static options => options.SessionTimeout),
            ExpireSessionLocally = Pick(static options => options.ExpireSessionLocally),
            ConnectTimeout = Pick(static options => options.ConnectTimeout),
            AttemptTimeout = Pick(static options => options.AttemptTimeout),
            RetryPause = Pick(static options => options.RetryPause),
            MaxRetryPause = Pick(static options => options.MaxRetryPause),
            Shuffle = Pick(static options => options.Shuffle),
            AllowReadOnly = Pick(static options => options.AllowReadOnly),
            MaxOutstandingRequests = Pick(static options => options.MaxOutstandingRequests),
            MaxFrame = Pick(static options => options.MaxFrame),
            Credentials = host.Credentials.Count > 0 ? host.Credentials : system.Credentials,
            DefaultAcl = Pick(static options => options.DefaultAcl),
            Label = host.Label ?? system.Label,
            Sasl = host.Sasl ?? system.Sasl,
            Tls = host.Tls ?? system.Tls,
        };

        T Pick<T>(Func<ZabClientOptions, T> option) =>
            option(EqualityComparer<T>.Default.Equals(option(host), option(Defaults)) ? system : host);
    }
}
