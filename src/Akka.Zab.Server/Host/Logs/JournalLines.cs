using System.Text;

namespace Akka.Zab.Server.Host.Logs;

/// <summary>
/// Tells systemd's journal the level of each line, so that <c>journalctl -p warning</c> finds it: as <c>&lt;4&gt;</c> before
/// it, which the journal takes away.
/// </summary>
internal sealed class JournalLines(TextWriter log) : TextWriter
{
    readonly StringBuilder _line = new();

    const string Error = "<3>", Warning = "<4>", Info = "<6>", Debug = "<7>";

    /// <summary>Does so for all that this process prints, if the journal is what it prints to.</summary>
    public static void Begin()
    {
        // DEVICE:INODE of the journal's socket.
        if (Environment.GetEnvironmentVariable("JOURNAL_STREAM")?.Split(':') is not [_, var inode]) return;
        if (IsSocket(1, inode)) Console.SetOut(new JournalLines(Console.Out));
        if (IsSocket(2, inode)) Console.SetError(new JournalLines(Console.Error));
    }

    public override Encoding Encoding => log.Encoding;

    /// <summary>What has no end of line yet waits for it.</summary>
    public override void Write(char value)
    {
        if (value != '\n') _line.Append(value);
        else WriteLine();
    }

    public override void WriteLine() => WriteLine("");

    public override void WriteLine(string? value)
    {
        var text = $"{_line}{value}".TrimEnd('\r');
        _line.Clear();
        var level = LevelOf(text);
        log.WriteLine($"{level}{text.Replace("\n", $"\n{level}")}");
    }

    static bool IsSocket(int file, string inode)
    {
        try
        {
            return new FileInfo($"/proc/self/fd/{file}").LinkTarget == $"socket:[{inode}]";
        }
        catch (IOException)
        {
            return false;
        }
    }

    // The last words of a program that fails begin with its name. In JSON the level comes after the time.
    static string LevelOf(string text)
    {
        if (text.StartsWith('{') && text.Split('"', 9) is [_, "time", _, _, _, "level", _, var told, _]) text = $"[{told.ToUpperInvariant()}]";
        return begins("[ERROR]") || begins("zab: ") ? Error
            : begins("[WARNING]") || begins("warning: ") ? Warning
            : begins("[DEBUG]") ? Debug : Info;

        bool begins(string word) => text.StartsWith(word, StringComparison.Ordinal);
    }
}
