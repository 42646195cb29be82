using Akka.Actor;
using Akka.Configuration;
using Akka.Zab.Client;
using Akka.Zab.Hosting;
using Akka.Zab.Server.Configuration.Hocon;
using Akka.Zab.ZooKeeper.Connections;
using Akka.Zab.ZooKeeper.Words;

namespace Akka.Zab.Server.Configuration;

/// <summary>What a server is to be, as it follows from what it was given. Nothing is started or written yet.</summary>
/// <param name="Given">What it was given.</param>
/// <param name="Settings">The settings of Akka.Zab, checked.</param>
/// <param name="Config">The configuration of its actor system, without Akka.NET's own defaults.</param>
internal sealed record ServerPlan(GivenSettings Given, ZabSettings Settings, Config Config)
{
    const string Tcp = "akka.remote.dot-netty.tcp";

    readonly Config _whole = Config.WithFallback(KnownSettings.ToConfig());

    /// <summary>The name of the actor system.</summary>
    public string SystemName => Settings.Self.Address?.System ?? "zab";

    /// <summary>Whether it speaks with other actor systems.</summary>
    public bool HasRemoting => _whole.GetString("akka.actor.provider") is not ("local" or "Akka.Actor.LocalActorRefProvider");

    /// <summary>Whether what it says to other actor systems is encrypted.</summary>
    public bool IsEncrypted => _whole.GetBoolean($"{Tcp}.enable-ssl");

    /// <summary>The address at which others would reach it; its port may be 0 yet.</summary>
    public Address Address => HasRemoting
        ? new Address(
            IsEncrypted ? "akka.ssl.tcp" : "akka.tcp", SystemName,
            Text("public-hostname") ?? Text("hostname") ?? "0.0.0.0",
            _whole.GetInt($"{Tcp}.public-port") is > 0 and var port ? port : _whole.GetInt($"{Tcp}.port"))
        : new Address("akka", SystemName);

    /// <summary>The ids that log in with SASL and may do everything.</summary>
    public IEnumerable<string> SuperUsers =>
        (Given.Settings.Find("akka", "zab", "sasl", "super-users") switch
        {
            ListSetting list => list.Elements,
            TextSetting text => [text],
            _ => [],
        }).OfType<TextSetting>().Select(user => user.Text);

    /// <summary>Plans a server.</summary>
    /// <exception cref="RefusedException">It cannot be; the message says why, and where that was set.</exception>
    public static ServerPlan Read(ServerOptions options) => Read(GivenSettings.Read(options));

    /// <summary>Plans a server with what it was given.</summary>
    /// <exception cref="RefusedException">It cannot be.</exception>
    public static ServerPlan Read(GivenSettings given)
    {
        if (given.Problems is [var problem, ..]) throw new RefusedException(problem);
        try
        {
            return Of(given);
        }
        catch (ConfigurationException e)
        {
            throw new RefusedException(given.WithLocation(Refusals.Sentence(e)));
        }
    }

    /// <summary>Plans a server.</summary>
    /// <exception cref="ConfigurationException">It cannot be; the message names the setting.</exception>
    public static ServerPlan Of(GivenSettings given)
    {
        var config = given.ToConfig();
        var settings = ZabSettings.Read(config);
        RefuseUnknownWords(settings.FourLetterWords);
        RefuseUnknownDatabase(settings.Journal);
        RefuseUnknownDatabase(settings.Snapshots);
        GivenFiles.RefuseLikelyMistakes(given.Settings);
        RefuseZooKeepersData(settings.DataFolder);
        var plan = new ServerPlan(given, settings, ServerConfig.Complete(config, settings));
        MemberSystem.Check(plan.Address, plan.Config, settings);
        plan.RefuseMissingCertificate();
        return plan;
    }

    /// <summary>What is probably not meant.</summary>
    public IEnumerable<string> Warnings => MismatchedMembers.Concat(UnusedTlsSettings);

    /// <summary>Other servers that are not reached like this one.</summary>
    IEnumerable<string> MismatchedMembers =>
        from member in Settings.Members.Index()
        let own = Settings.Self.Address
        let other = member.Item.Address
        where own is not null && other is not null && (own.Protocol != other.Protocol || own.System != other.System)
        select Given.WithLocation(
            $"Entry {member.Index + 1} of {ZabSettings.Path}.members has the address {other}, but this server has {own}: "
            + $"did you mean {own.Protocol}://{own.System}@{other.Host}:{other.Port}?");

    /// <summary>Settings for TLS where nothing is encrypted.</summary>
    IEnumerable<string> UnusedTlsSettings =>
        from port in ((string Settings, string Switch, bool IsOn)[])
        [
            ($"{Tcp}.ssl", $"{Tcp}.enable-ssl", IsEncrypted || Settings.TlsPort is not null || !HasRemoting),
            ($"{ZabSettings.Path}.client-port.tls", $"{ZabSettings.Path}.client-port.tls.enabled", Settings.TlsPort is not null),
        ]
        where !port.IsOn
        let set = Differences.Of(Given.Settings).FirstOrDefault(setting => setting.Name.StartsWith($"{port.Settings}.", StringComparison.Ordinal))
        where set.Name is not null
        select $"{set.Location}: {set.Name} has no effect, because {port.Switch} is off.";

    void RefuseMissingCertificate()
    {
        var isPort = Settings.TlsPort is not null;
        if (!isPort && !(HasRemoting && IsEncrypted)) return;
        if (((string[])["path", "thumbprint", "thumpbrint", "common-name"]).All(key => Text($"ssl.certificate.{key}") is null))
            throw new ConfigurationException(
                $"{(isPort ? $"{ZabSettings.Path}.client-port.tls.enabled" : $"{Tcp}.enable-ssl")} is on, but {Tcp}.ssl.certificate.path is empty.");
    }

    string? Text(string key) => _whole.GetString($"{Tcp}.{key}") is { Length: > 0 } text ? text : null;

    static void RefuseUnknownWords(IReadOnlyList<string> words)
    {
        var known = PortSettings.WordsOf(["*"]).Select(FourLetterWords.NameOf).ToArray();
        foreach (var word in words)
        {
            if (word == "*" || known.Contains(word)) continue;
            throw new ConfigurationException(
                $"akka.zab.four-letter-words has \"{word}\"" + (Suggestion.For(word, known) is { } meant
                    ? $"; did you mean {meant}?" : $", which is not one of them: {string.Join(", ", known)}. [\"*\"] stands for all, [] for none."));
        }
    }

    // As linq2db recognises them, which tells of any other only once the server runs.
    static void RefuseUnknownDatabase(StoreSettings store)
    {
        if (!((string[])["SQLite", "Sqlite", "PostgreSQL", "Npgsql"]).Any(store.Provider.Contains))
            throw new ConfigurationException(
                $"{store.Key}.provider-name must be SQLite.MS or PostgreSQL.15, the databases that this program supports, not \"{store.Provider}\".");
    }

    /// <summary>
    /// A folder with the data of a ZooKeeper is left alone: whoever starts a server there expects to find that data.
    /// </summary>
    static void RefuseZooKeepersData(string folder)
    {
        const string log = "version-2";
        if (Directory.Exists(Path.Combine(folder, log)) && !File.Exists(Path.Combine(folder, "journal.db")))
        {
            throw new ConfigurationException(
                $"The folder {folder} of akka.zab.data-dir holds data of Apache ZooKeeper ({log}), which Akka.Zab cannot use. "
                + "Nothing was changed there. Choose another folder, for instance with --data.");
        }
    }
}
