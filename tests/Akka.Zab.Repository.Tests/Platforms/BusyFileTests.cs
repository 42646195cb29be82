using Akka.Zab.Server.Cli.Backups;

namespace Akka.Zab.Repo.Tests.Platforms;

public sealed class BusyFileTests : IDisposable
{
    private static readonly IOException _sharingViolation = new("in use", unchecked((int)0x80070020));

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public void A_change_is_repeated_until_the_reader_has_left()
    {
        var attempts = 0;

        BusyFiles.Retry(() => _ = ++attempts < 3 ? throw _sharingViolation : 0);

        Assert.Equal(3, attempts);
    }

    [Fact]
    public void A_lasting_reader_and_other_errors_are_reported()
    {
        Assert.Throws<IOException>(() => BusyFiles.Retry(() => throw _sharingViolation, TimeSpan.FromTicks(1)));
        Assert.Throws<IOException>(() => BusyFiles.Try(() => throw new IOException("The disk is full.")));
    }

    [Fact]
    public void A_backup_replaces_one_that_is_being_read()
    {
        var path = _files.Write("backup.zab", "old");
        using (File.Open(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete))
        {
            using var target = new BackupTarget(path);
            target.Temporary.Write("new"u8);
            target.Commit();
        }

        Assert.Equal("new", File.ReadAllText(Assert.Single(Directory.GetFiles(_files.Folder))));
    }
}
