namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>Reads SYSTEMS, which selects the systems to measure.</summary>
internal static class Systems
{
    /// <summary>The selected systems; all by default.</summary>
    /// <param name="known">The systems that the mode supports.</param>
    /// <exception cref="ArgumentException">SYSTEMS names an unsupported system.</exception>
    public static string[] Among(params string[] known)
    {
        var named = (Environment.GetEnvironmentVariable("SYSTEMS") ?? "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (named.Except(known).FirstOrDefault() is { } unknown)
            throw new ArgumentException($"SYSTEMS names the unknown system {unknown}; choose from {string.Join(", ", known)}.");
        return named.Length > 0 ? named : known;
    }
}
