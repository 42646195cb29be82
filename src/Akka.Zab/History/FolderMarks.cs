using System.Globalization;
using System.Text;

namespace Akka.Zab.History;

/// <summary>
/// Records how a server's history came about, until it next begins an epoch with an ensemble. Setting a mark waits for
/// the disk, and throws <see cref="IOException"/> if that fails.
/// </summary>
internal interface IFolderMarks
{
    /// <summary>
    /// The last epoch that the server began alone; 0 for none. Such an epoch would win elections, although it lacks
    /// what the others have committed.
    /// </summary>
    int LoneEpoch { get; set; }

    /// <summary>The last <c>zab begin</c> or <c>zab restore</c>; null for none.</summary>
    RecoveryCommand? Command { get; set; }
}

/// <summary>Files beside the journal, because 0.13 refuses a journal with a new kind of row.</summary>
internal sealed class FolderMarks(string folder) : IFolderMarks
{
    private const string LoneName = "ran-alone";

    private int _loneEpoch = ReadLoneEpoch(Path.Combine(folder, LoneName));
    private RecoveryCommand? _command = Commands(folder).MaxBy(static command => command.Epoch);

    public int LoneEpoch
    {
        get => _loneEpoch;
        set
        {
            if (value == _loneEpoch)
                return;
            var path = Path.Combine(folder, LoneName);
            if (value == 0)
                BusyFiles.Retry(() => File.Delete(path));
            else
                OwnerOnly.Replace(path, Encoding.ASCII.GetBytes(value.ToString(CultureInfo.InvariantCulture)));
            _loneEpoch = value;
        }
    }

    /// <summary>The name of an empty file, which the server can read even if root has run the command.</summary>
    public RecoveryCommand? Command
    {
        get => _command;
        set
        {
            if (value == _command)
                return;
            if (value is not null)
                OwnerOnly.CreateFile(Path.Combine(folder, value.FileName));
            foreach (var earlier in Commands(folder).Where(command => command != value))
                BusyFiles.Retry(() => File.Delete(Path.Combine(folder, earlier.FileName)));
            DurableFiles.SyncFolder(folder);
            _command = value;
        }
    }

    private static int ReadLoneEpoch(string path) =>
        File.Exists(path) && int.TryParse(File.ReadAllBytes(path), out var stored) ? stored : 0;

    private static IEnumerable<RecoveryCommand> Commands(string folder) => Directory.GetFiles(folder)
        .Select(static path => RecoveryCommand.Parse(Path.GetFileName(path))).OfType<RecoveryCommand>();
}
