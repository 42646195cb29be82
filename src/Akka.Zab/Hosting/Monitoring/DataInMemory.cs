using Akka.Zab.Health;
using Akka.Zab.Protocol;

namespace Akka.Zab.Hosting;

/// <summary>Finds data on a file system in memory, as <c>/var/run</c> and often <c>/tmp</c> are.</summary>
internal static class DataInMemory
{
    /// <summary>Returns the warning, or null. It blocks while a mount hangs.</summary>
    public static ServerWarning? Find(ZabSettings settings)
    {
        if (Environment.GetEnvironmentVariable(ServerCondition.InMemorySwitch) == "on") return null;
        const string title = ServerCondition.DataInMemory;
        string?[] places = [settings.DataFolder, DatabaseFiles.JournalOf(settings)];
        return places.OfType<string>().FirstOrDefault(IsInMemory) is { } path
            ? new(title, $"A reboot deletes {path}. {ServerCondition.AdviceFor(title)}")
            : null;
    }

    private static bool IsInMemory(string path)
    {
        try
        {
            // The server creates a missing folder on the file system of its nearest parent.
            var folder = RealPath.Of(path);
            while (!Directory.Exists(folder) && Path.GetDirectoryName(folder) is { } parent) folder = parent;
            return new DriveInfo(folder).DriveFormat is "tmpfs" or "ramfs" or "devtmpfs";
        }
        catch (Exception e) when (e is IOException or ArgumentException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
