namespace Akka.Zab.Benchmarks.Ensembles;

/// <summary>The variable SYSTEMS says which systems a mode measures.</summary>
internal static class Systems
{
    /// <summary>Those that it names, or all.</summary>
    /// <param name="known">What the mode can measure.</param>
    /// <exception cref="ArgumentException">It names another.</exception>
    public static string[] Among(params string[] known)
    {
        var named = (Environment.GetEnvironmentVariable("SYSTEMS") ?? "")
            .Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (named.Except(known).FirstOrDefault() is { } unknown)
            throw new ArgumentException($"SYSTEMS names {unknown}; there are {string.Join(", ", known)}.");
        return named.Length > 0 ? named : known;
    }
}
