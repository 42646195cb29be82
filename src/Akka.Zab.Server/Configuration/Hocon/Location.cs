namespace Akka.Zab.Server.Configuration.Hocon;

/// <summary>Where something stands in what the program was given.</summary>
/// <param name="Source">A file, or an option of the command line.</param>
/// <param name="Line">1 for the first; 0 where there are no lines.</param>
/// <param name="Column">1 for the first character.</param>
internal sealed record Location(string Source, int Line, int Column)
{
    /// <summary>The same without the column.</summary>
    public string Short => Line == 0 ? Source : $"{Source}, line {Line}";

    public override string ToString() => Line == 0 ? Source : $"{Source}, line {Line}, column {Column}";
}

/// <summary>What the program was given is not HOCON. The message says where, and why.</summary>
internal sealed class HoconException(Location location, string why) : Exception($"{location}: {why}")
{
    public Location Location => location;

    /// <summary>The message without the place.</summary>
    public string Why => why;
}
