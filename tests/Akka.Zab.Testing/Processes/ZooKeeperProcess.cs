using System.Diagnostics;

namespace Akka.Zab.Testing;

/// <summary>An Apache ZooKeeper server from Debian's package. Its settings, data and log are in one folder.</summary>
public sealed class ZooKeeperProcess : IDisposable
{
    public const string Java = "/usr/bin/java", Jar = "/usr/share/java/zookeeper.jar";

    /// <summary>Libraries that the TLS port needs and that the manifest of <see cref="Jar"/> does not list.</summary>
    public const string Codec = "/usr/share/java/netty-codec.jar", Resolver = "/usr/share/java/netty-resolver.jar";

    private readonly Process _process;

    private ZooKeeperProcess(Process process) => _process = process;

    public static bool IsInstalled => File.Exists(Java) && File.Exists(Jar);

    /// <summary>Describes how the server has exited; null while it runs.</summary>
    public string? Failure => _process.HasExited ? $"ZooKeeper exited with {_process.ExitCode}." : null;

    /// <summary>Writes a server's settings. Four-letter words and extended types are on, and connections are unlimited.</summary>
    /// <param name="folder">The server's folder, which is created.</param>
    /// <param name="id">Its server id.</param>
    /// <param name="settings">More lines of <c>zoo.cfg</c>, which override the defaults.</param>
    public static void Configure(string folder, int id, string settings)
    {
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, "myid"), $"{id}\n");
        File.WriteAllText(Path.Combine(folder, "zoo.cfg"), $"""
            dataDir={folder}
            maxClientCnxns=0
            4lw.commands.whitelist=*
            admin.enableServer=false
            extendedTypesEnabled=true
            {settings}

            """);
        File.WriteAllText(Path.Combine(folder, "log4j.properties"), $"""
            log4j.rootLogger=WARN, FILE
            log4j.appender.FILE=org.apache.log4j.FileAppender
            log4j.appender.FILE.File={Path.Combine(folder, "server.log")}
            log4j.appender.FILE.layout=org.apache.log4j.PatternLayout
            log4j.appender.FILE.layout.ConversionPattern=%d %-5p %c - %m%n
            """);
    }

    /// <summary>Writes a JAAS file, unless it is empty, and returns the Java options that turn SASL on with it.</summary>
    public static string[] ConfigureSasl(string folder, string jaas)
    {
        const string provider = "-Dzookeeper.authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider";
        if (jaas.Length == 0) return [provider];
        var file = Path.Combine(folder, "jaas.conf");
        File.WriteAllText(file, jaas);
        return [provider, $"-Djava.security.auth.login.config={file}"];
    }

    /// <summary>The command line of a configured server, for callers that manage the process themselves.</summary>
    public static Command CommandFor(string folder, params IEnumerable<string> javaOptions) => new(
    [
        Java, .. javaOptions, "-Dzookeeper.extendedTypesEnabled=true",
        $"-Dlog4j.configuration=file:{Path.Combine(folder, "log4j.properties")}",
        "-cp", string.Join(':', folder, Jar, Codec, Resolver),
        "org.apache.zookeeper.server.quorum.QuorumPeerMain", Path.Combine(folder, "zoo.cfg"),
    ]);

    /// <summary>Starts a configured server without waiting for it to serve.</summary>
    public static ZooKeeperProcess Start(string folder, params IEnumerable<string> javaOptions) =>
        new(CommandFor(folder, javaOptions).UntilInputEnds().Start());

    /// <summary>Kills the server.</summary>
    public void Dispose()
    {
        _process.StandardInput.Close();
        _process.WaitForExit();
        _process.Dispose();
    }
}
