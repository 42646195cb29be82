using System.Globalization;
using Akka.Zab.History;
using Akka.Zab.Hosting;
using Akka.Zab.Offline;
using Akka.Zab.Server.Configuration;

namespace Akka.Zab.Server.Cli.Dev;

/// <summary>
/// Takes the operator's steps when a development ensemble is reduced to one server, or grows from one. No other server
/// of it runs meanwhile, because they all start together.
/// </summary>
internal static class DevResize
{
    /// <summary>Prepares the folders for the number of servers, and says what it has changed.</summary>
    /// <exception cref="RefusedException">A folder cannot be changed.</exception>
    public static async Task PrepareAsync(DevOptions options, Action<string> say)
    {
        if (options.Servers > 1)
        {
            MoveFormerMembersAside(options, say);
            return;
        }

        var folder = options.Folder(1);
        if (!DataFolder.HasJournal(options.Folder(2))) return;
        var plan = ServerPlan.Read(new ServerOptions(
            Path.Combine(folder, ServerProcess.ConfigFile), folder, options.Sets, Log: null, UntilInputEnds: true));
        if (StoredDataCheck.FindLoneData(plan.Settings) is null) return;
        await StoppedServer.ChangeAsync(
            plan, static _ => { }, static (stored, _) => stored.BeginAsync(new Jump(SequenceNumbers: 0)));
        say("server 1 continues alone with its data, and all sessions end");
    }

    private static void MoveFormerMembersAside(DevOptions options, Action<string> say)
    {
        try
        {
            if (new FolderMarks(options.Folder(1)).LoneEpoch == 0) return;
            var time = DateTime.UtcNow.ToString("yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture);
            foreach (var folder in options.Ids.Skip(1).Select(options.Folder).Where(DataFolder.HasJournal))
            {
                var aside = Directory.CreateDirectory(Path.Combine(folder, $"former-{time}")).FullName;
                foreach (var entry in Directory.GetFileSystemEntries(folder).Where(IsData))
                    Directory.Move(entry, Path.Combine(aside, Path.GetFileName(entry)));
                say($"server 1 has run alone, so the earlier data in {folder} was moved to {aside}");
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new RefusedException($"The data folder {options.Data} cannot be written: {e.Message}");
        }
    }

    private static bool IsData(string entry) => Path.GetFileName(entry) is var name
        && name is not (ServerProcess.ConfigFile or ServerProcess.LogFile or DataFolder.LockFile)
        && !name.StartsWith("former-", StringComparison.Ordinal);
}
