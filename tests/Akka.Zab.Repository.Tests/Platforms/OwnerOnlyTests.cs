using System.Security.AccessControl;
using System.Security.Principal;

namespace Akka.Zab.Repo.Tests.Platforms;

public sealed class OwnerOnlyTests
{
    [Fact]
    public void New_folders_and_files_do_not_inherit_the_access_of_other_users()
    {
        using var files = new FolderOfFiles();
        var (folder, file) = (Path.Combine(files.Folder, "data"), Path.Combine(files.Folder, "ca.key"));
        OpenToEveryone(new DirectoryInfo(files.Folder));

        OwnerOnly.CreateFolder(folder);
        using (var key = OwnerOnly.Open(file, FileMode.CreateNew)) Assert.Equal(file, key.Name);

        Assert.True(OwnerOnly.IsOpenToOthers(files.Folder));
        Assert.False(OwnerOnly.IsOpenToOthers(folder));
        Assert.False(OwnerOnly.IsOpenToOthers(file));
        Assert.Throws<IOException>(() => OwnerOnly.Open(file, FileMode.CreateNew));
    }

    private static void OpenToEveryone(DirectoryInfo folder)
    {
        if (!OperatingSystem.IsWindows())
        {
            folder.UnixFileMode |= UnixFileMode.OtherRead;
            return;
        }
        var security = folder.GetAccessControl();
        security.AddAccessRule(new FileSystemAccessRule(
            new SecurityIdentifier(WellKnownSidType.WorldSid, null), FileSystemRights.ReadAndExecute,
            InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit, default, AccessControlType.Allow));
        folder.SetAccessControl(security);
    }
}
