using System.Net;
using System.Net.Sockets;
using Akka.Configuration;

namespace Akka.Zab.Client.Remoting;

/// <summary>The settings of <c>akka.remote.dot-netty.tcp</c>, interpreted as Akka.NET does.</summary>
internal sealed record TransportSettings
{
    /// <summary>The name of the section, for messages.</summary>
    public const string Path = "akka.remote.dot-netty.tcp";

    /// <summary>The smallest <c>maximum-frame-size</c> that Akka.NET accepts.</summary>
    public const int SmallestFrameLimit = 32000;

    /// <summary>The interface to listen on.</summary>
    public required string Hostname { get; init; }

    /// <summary>The host name that peers use.</summary>
    public required string PublicHostname { get; init; }

    /// <summary>The port to listen on; 0 selects a free one.</summary>
    public required int Port { get; init; }

    /// <summary>The port that peers use; null if it is <see cref="Port"/>.</summary>
    public required int? PublicPort { get; init; }

    /// <summary>The maximum size of a frame in bytes, including the length prefix.</summary>
    public required int MaxFrame { get; init; }

    /// <summary>Whether a frame's length has its most significant byte first.</summary>
    public required bool BigEndian { get; init; }

    /// <summary>How many connections may wait to be accepted.</summary>
    public required int Backlog { get; init; }

    public required bool KeepAlive { get; init; }

    public required bool NoDelay { get; init; }

    /// <summary>On Windows, whether the port may be taken from another process; elsewhere it never is.</summary>
    public required bool ReuseAddress { get; init; }

    /// <summary>The kernel's buffers for a connection in bytes; null for those that the system chooses.</summary>
    public required int? SendBuffer { get; init; }

    public required int? ReceiveBuffer { get; init; }

    /// <summary>The address family for DNS lookups.</summary>
    public required AddressFamily Family { get; init; }

    /// <summary>Whether addresses of the other family are not used at all.</summary>
    public required bool EnforceFamily { get; init; }

    /// <summary>The timeout for connecting, for the TLS handshake, and for a write that makes no progress.</summary>
    public required TimeSpan ConnectionTimeout { get; init; }

    /// <summary>Whether connections are encrypted.</summary>
    public required bool Tls { get; init; }

    /// <summary>The scheme of addresses, without the prefix <c>akka.</c>.</summary>
    public string Scheme => Tls ? "ssl.tcp" : "tcp";

    /// <summary>Reads the section.</summary>
    /// <exception cref="ConfigurationException">A setting is wrong; the message names it.</exception>
    public static TransportSettings Read(Config config)
    {
        var hostname = config.GetString("hostname", "");
        if (string.IsNullOrWhiteSpace(hostname)) hostname = IPAddress.Any.ToString();
        var publicHostname = config.GetString("public-hostname", "");
        var publicPort = Number("public-port", 0);
        if (!"tcp".Equals(config.GetString("transport-protocol", "tcp"), StringComparison.OrdinalIgnoreCase))
            throw SettingProblem.Error($"{Path}.transport-protocol", "must be tcp");
        return new TransportSettings
        {
            Hostname = hostname,
            PublicHostname = string.IsNullOrWhiteSpace(publicHostname) ? hostname : publicHostname,
            Port = Number("port", 2552),
            PublicPort = publicPort > 0 ? publicPort : null,
            MaxFrame = FrameLimit(Bytes("maximum-frame-size", 128000) ?? 128000),
            BigEndian = config.GetString("byte-order", "little-endian")?.ToLowerInvariant() switch
            {
                "little-endian" => false,
                "big-endian" => true,
                var other => throw SettingProblem.Error(
                    $"{Path}.byte-order", $"must be little-endian or big-endian, not {other}"),
            },
            Backlog = Number("backlog", 4096),
            KeepAlive = Flag("tcp-keepalive", true),
            NoDelay = Flag("tcp-nodelay", true),
            ReuseAddress = OperatingSystem.IsWindows() && config.GetString("tcp-reuse-addr", "off") == "on",
            SendBuffer = Size(Bytes("send-buffer-size", 256000)),
            ReceiveBuffer = Size(Bytes("receive-buffer-size", 256000)),
            Family = Flag("dns-use-ipv6", false)
                ? AddressFamily.InterNetworkV6
                : AddressFamily.InterNetwork,
            EnforceFamily = Flag("enforce-ip-family", false),
            ConnectionTimeout = Value(
                "connection-timeout", "a time", key => config.GetTimeSpan(key, TimeSpan.FromSeconds(15))),
            Tls = Flag("enable-ssl", false),
        };

        int Number(string name, int standard) => Value(name, "a whole number", key => config.GetInt(key, standard));
        bool Flag(string name, bool standard) => Value(name, "on or off", key => config.GetBoolean(key, standard));
        long? Bytes(string name, long standard) => Value(name, "a size", key => config.GetByteSize(key, standard));

        T Value<T>(string key, string expected, Func<string, T> read)
        {
            try
            {
                return read(key);
            }
            catch (Exception)
            {
                // Akka.NET's exceptions differ by type of value, and do not name the key.
                throw SettingProblem.Error($"{Path}.{key}", $"must be {expected}, not {config.GetString(key)}");
            }
        }
    }

    private static int FrameLimit(long bytes) => bytes is >= SmallestFrameLimit and <= int.MaxValue / 2
        ? (int)bytes
        : throw SettingProblem.Error(
            $"{Path}.maximum-frame-size", $"must be from {SmallestFrameLimit}b to 1GiB, not {bytes}b");

    private static int? Size(long? bytes) => bytes is > 0 and <= int.MaxValue ? (int)bytes.Value : null;
}
