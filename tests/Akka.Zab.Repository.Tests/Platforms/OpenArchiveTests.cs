namespace Akka.Zab.Repo.Tests.Platforms;

/// <summary>Another program holds the files of an archive, which on Windows prevents replacing and deleting.</summary>
public sealed class OpenArchiveTests
{
    [Theory]
    [InlineData(FileShare.ReadWrite | FileShare.Delete)]
    [InlineData(FileShare.ReadWrite)]
    public void Backups_continue_and_retention_catches_up_afterwards(FileShare share)
    {
        using var member = new ArchivedMember(
            settings => settings with { IsBackup = true, Keep = 1, KeepFor = TimeSpan.Zero });
        member.Write();
        member.Step();
        var readers = Directory.GetFiles(member.Settings.Folder, "*", SearchOption.AllDirectories)
            .Where(path => OperatingSystem.IsWindows() || Path.GetFileName(path) != "lock")
            .Select(path => File.Open(path, FileMode.Open, FileAccess.Read, share))
            .ToList();

        for (var i = 0; i < 3; i++)
        {
            var zxid = member.Write();
            member.Step(member.Settings.Every);
            Assert.Equal(zxid, member.Bases[^1].Zxid);
        }

        readers.ForEach(reader => reader.Dispose());
        member.Step(TimeSpan.FromMinutes(1));

        Assert.All(member.Warnings, warning => Assert.Contains("writing continues", warning));
        member.AssertHasEveryTree(from: Assert.Single(member.Bases).Zxid);
    }
}
