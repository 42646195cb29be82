using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.History;

namespace Akka.Zab.Server.Cli;

/// <summary>The connection and login options of the commands that open a session.</summary>
internal sealed class EnsembleSession
{
    /// <summary>How long a command tries to connect, and by default how long it may take after that.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(15);

    readonly Option<string> _servers = new("--servers")
    {
        Description = "Client addresses of the servers, separated by commas. "
            + "Default: the environment variable ZAB_SERVERS, or else the servers of \"zab dev\".",
        HelpName = "host:port,...",
        DefaultValueFactory = _ => DefaultServers,
    };

    readonly Option<string?> _auth = new("--auth")
    {
        Description = "Log in with the digest scheme, for example as the superuser (akka.zab.acl.super-digest).",
        HelpName = "user:password",
    };

    readonly Option<string?> _sasl = new("--sasl")
    {
        Description = "Log in with SASL, as a user of akka.zab.sasl.",
        HelpName = "user:password",
    };

    /// <summary>The servers to use without <c>--servers</c>.</summary>
    public static string DefaultServers => Environment.GetEnvironmentVariable("ZAB_SERVERS") is { Length: > 0 } servers
        ? servers
        : "127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183";

    /// <summary>True if the command always reads the history. Others do when they are given a point in it.</summary>
    public bool ReadsHistory { get; init; }

    public IEnumerable<Option> Options => [_servers, _auth, _sasl];

    /// <summary>Runs an action in a new session, and turns its errors into a <see cref="RefusedException"/>.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="ask">The action.</param>
    /// <param name="stop">Cancels the action.</param>
    /// <param name="timeout">The action's timeout, after connecting; by default 15 seconds.</param>
    /// <param name="options">The client's timeouts, if they are not the defaults.</param>
    public async Task<int> RunAsync(
        ParseResult parsed, Func<ZabClient, Task> ask, CancellationToken stop, TimeSpan? timeout = null,
        ZabClientOptions? options = null)
    {
        var servers = parsed.GetRequiredValue(_servers);
        options = (options ?? new() { ConnectTimeout = DefaultTimeout }) with { Sasl = Login(parsed.GetValue(_sasl)) };
        try
        {
            var hasPoint = parsed.CommandResult.Children.Any(static given => given is OptionResult { Option: Option<HistoryPoint?>, Implicit: false });
            if (ReadsHistory || hasPoint)
            {
                options = options with { Shuffle = false };
                servers = await HistoryServer.SortAsync(servers, ConnectAsync, HistoryServer.DefaultTimeout, stop);
            }
            await using var client = await ConnectAsync(servers, stop);
            await ask(client).WaitAsync(timeout ?? DefaultTimeout, stop);
            return ExitCode.Ok;
        }
        catch (ZabException e) when (e.Error == ZabError.NoAuth)
        {
            throw new RefusedException(e.Path is null or "/zookeeper/config"
                ? "This needs write permission on /zookeeper/config, which the superuser has. Log in with --auth or --sasl."
                : $"{e.Message} Log in with --auth or --sasl.");
        }
        catch (ZabException e) when (e.Error == ZabError.SessionClosedRequireAuth)
        {
            throw new RefusedException("The servers require a login. Log in with --auth or --sasl.");
        }
        catch (ZabException e)
        {
            throw new RefusedException(e.Message);
        }
        catch (ArgumentException e)
        {
            throw new RefusedException(e.Message.Replace($" (Parameter '{e.ParamName}')", "", StringComparison.Ordinal));
        }
        catch (TimeoutException)
        {
            throw new RefusedException("The servers did not answer in time.");
        }

        async Task<ZabClient> ConnectAsync(string to, CancellationToken cancellation)
        {
            var client = await ZabClient.ConnectAsync(to, options, cancellation);
            try
            {
                if (parsed.GetValue(_auth) is { } auth) await client.AddAuthAsync("digest", Encoding.UTF8.GetBytes(auth), cancellation);
                return client;
            }
            catch
            {
                await client.DisposeAsync();
                throw;
            }
        }
    }

    static SaslCredentials? Login(string? text)
    {
        if (text is null) return null;
        var colon = text.IndexOf(':', StringComparison.Ordinal);
        return colon > 0 && colon < text.Length - 1
            ? new SaslCredentials(text[..colon], text[(colon + 1)..])
            : throw new RefusedException("--sasl must be USER:PASSWORD.");
    }
}
