namespace Akka.Zab.Server.Configuration.Hocon;

/// <summary>A position in a settings file, or a command-line option.</summary>
/// <param name="Source">The file or the option.</param>
/// <param name="Line">The line, from 1; 0 if the source has no lines.</param>
/// <param name="Column">The column, from 1.</param>
internal sealed record Location(string Source, int Line, int Column)
{
    /// <summary>The location without its column.</summary>
    public string Short => Line == 0 ? Source : $"{Source}, line {Line}";

    public override string ToString() => Line == 0 ? Source : $"{Source}, line {Line}, column {Column}";
}

/// <summary>A syntax error in the settings. The message has the location and the reason.</summary>
internal sealed class HoconException(Location location, string why) : Exception($"{location}: {why}")
{
    public Location Location => location;

    /// <summary>The message without the location.</summary>
    public string Why => why;
}
