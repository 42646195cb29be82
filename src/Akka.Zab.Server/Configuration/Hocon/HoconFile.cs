namespace Akka.Zab.Server.Configuration.Hocon;

/// <summary>
/// Reads a file of settings with what it includes. An included file is looked for beside the one that includes it, and
/// must be there.
/// </summary>
internal static class HoconFile
{
    const int MostFiles = 100;

    /// <summary>Reads a file.</summary>
    /// <exception cref="RefusedException">It cannot be read.</exception>
    /// <exception cref="HoconException">It, or one that it includes, is not HOCON.</exception>
    public static IReadOnlyList<MemberSyntax> Read(string file) => Parse(TextFile.Read(file), file);

    /// <summary>Reads the text of a file.</summary>
    public static IReadOnlyList<MemberSyntax> Parse(string text, string file)
    {
        var files = 0;
        return Parse(text, file, [], [Path.GetFullPath(file)]);

        IReadOnlyList<MemberSyntax> Parse(string text, string file, IReadOnlyList<string> within, string[] open) =>
            HoconParser.Parse(text, file, (name, section, location) => Include(name, section, location, open), within);

        IReadOnlyList<MemberSyntax> Include(string name, IReadOnlyList<string> within, Location location, string[] open)
        {
            var path = Find(Path.GetFullPath(name, Path.GetDirectoryName(open[^1])!));
            if (open.Contains(path)) throw new HoconException(location, $"{path} includes itself.");
            if (++files > MostFiles) throw new HoconException(location, $"more than {MostFiles} files are included.");
            try
            {
                return Parse(TextFile.Read(path), path, within, [.. open, path]);
            }
            catch (RefusedException e)
            {
                throw new HoconException(location, e.Message);
            }
        }
    }

    // As HOCON has it, the end of the name may be left out.
    static string Find(string path) => File.Exists(path) ? path
        : File.Exists(path + ".conf") ? path + ".conf"
        : File.Exists(path + ".json") ? path + ".json"
        : path;
}
