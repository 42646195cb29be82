using System.Globalization;
using Akka.Zab.Server.Host;

namespace Akka.Zab.Server.Cli;

/// <summary>The unit by which systemd runs a server.</summary>
/// <param name="Name">Which server it is.</param>
/// <param name="User">The account that it runs as.</param>
/// <param name="Command">The program and its arguments.</param>
/// <param name="Variables">A file with variables that the settings refer to; it need not be there.</param>
/// <param name="MaxConnections">How many clients it lets in; 0 for any number.</param>
internal sealed record ServiceUnit(string Name, string User, IReadOnlyList<string> Command, string Variables, int MaxConnections)
{
    // What a server has open besides its connections, with room to spare.
    const int OtherFiles = 4096;

    // Most that Linux allows a process unless it is told otherwise.
    const int MostFiles = 1 << 20;

    /// <summary>The unit's text.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"""
        [Unit]
        Description=Akka.Zab, {Name.Replace("%", "%%", StringComparison.Ordinal)}
        Wants=network-online.target
        After=network-online.target
        # Restart the server however often it has failed.
        StartLimitIntervalSec=0

        [Service]
        Type=notify
        ExecStart={string.Join(' ', Command.Select(Quote))}
        User={User}
        # Variables that the settings refer to, each as NAME=value on a line of its own.
        EnvironmentFile=-{Variables.Replace("%", "%%", StringComparison.Ordinal)}
        # The single-file program unpacks a library there.
        CacheDirectory=zab
        Environment=DOTNET_BUNDLE_EXTRACT_BASE_DIR=%C/zab

        # The server is ready when it serves clients. That takes more than half of the servers, so it may wait for the others.
        TimeoutStartSec=infinity
        # The server ends within {StopSignal.ShutdownTimeout.TotalSeconds} seconds of SIGTERM.
        TimeoutStopSec={StopSignal.ShutdownTimeout.TotalSeconds + 2}
        Restart=always
        RestartSec=2
        # A wrong command line is not tried again.
        RestartPreventExitStatus={ExitCode.Usage}
        # Each client connection takes one.
        LimitNOFILE={(MaxConnections == 0 ? MostFiles : Math.Min(MaxConnections, MostFiles - OtherFiles) + OtherFiles)}
        NoNewPrivileges=yes
        # Data and logs are readable by the server's account only.
        UMask=0077

        [Install]
        WantedBy=multi-user.target
        """);

    /// <summary>An argument as systemd reads it: in quotation marks, without variables and specifiers.</summary>
    internal static string Quote(string argument)
    {
        var text = argument
            .Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("\n", "\\n", StringComparison.Ordinal)
            .Replace("%", "%%", StringComparison.Ordinal).Replace("$", "$$", StringComparison.Ordinal);
        return text.Length > 0 && text.All(static c => char.IsAsciiLetterOrDigit(c) || "-_./=:,@%+".Contains(c)) ? text : $"\"{text}\"";
    }
}
