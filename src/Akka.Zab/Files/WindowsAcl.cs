using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace Akka.Zab;

/// <summary>Restricts new files and folders to this account, the system and the administrators.</summary>
[SupportedOSPlatform("windows")]
internal static class WindowsAcl
{
    private const string LocalSystem = "S-1-5-18", Administrators = "S-1-5-32-544";
    private const string Everyone = "S-1-1-0", Interactive = "S-1-5-4", Authenticated = "S-1-5-11";
    private const string Users = "S-1-5-32-545";

    private static readonly string[] Others = [Everyone, Interactive, Authenticated, Users];

    /// <summary>Creates a folder, unless it exists. SQLite's own files inherit its permissions.</summary>
    public static void CreateFolder(string path)
    {
        var folder = new DirectoryInfo(path);
        if (folder.Exists)
            return;
        folder.Parent?.Create();
        folder.Create(Restricted<DirectorySecurity>(inheritance: "OICI"));
    }

    /// <summary>Creates an empty file; false if it exists. The stream is not returned, since it has no name.</summary>
    public static bool TryCreateFile(string path)
    {
        try
        {
            if (Path.Exists(path))
                return false;
            using var file = new FileInfo(path).Create(
                FileMode.CreateNew, FileSystemRights.Write, FileShare.ReadWrite | FileShare.Delete, bufferSize: 1,
                FileOptions.None, Restricted<FileSecurity>(inheritance: ""));
            return true;
        }
        catch (IOException) when (File.Exists(path))
        {
            return false;
        }
    }

    /// <summary>True if a group that includes all users may read the folder; false if that is unknown.</summary>
    public static bool IsOpenToOthers(string folder)
    {
        try
        {
            return new DirectoryInfo(folder).GetAccessControl(AccessControlSections.Access)
                .GetAccessRules(includeExplicit: true, includeInherited: true, typeof(SecurityIdentifier))
                .Cast<FileSystemAccessRule>()
                .Any(static rule => rule.AccessControlType == AccessControlType.Allow
                    && rule.FileSystemRights.HasFlag(FileSystemRights.ReadData)
                    && Others.Contains(rule.IdentityReference.Value));
        }
        catch (Exception e)
            when (e is UnauthorizedAccessException or NotSupportedException or InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Returns a command that names the accounts by SID, because their names are localized.</summary>
    public static string RestrictCommand(string folder) =>
        $"icacls \"{Path.TrimEndingDirectorySeparator(folder)}\" /inheritance:r "
        + $"/grant:r {string.Join(' ', Owners().Select(static sid => $"\"*{sid}:(OI)(CI)F\""))} "
        + $"/remove:g {string.Join(' ', Others.Select(static sid => $"*{sid}"))}";

    private static string[] Owners()
    {
        using var account = WindowsIdentity.GetCurrent();
        return [account.User!.Value, LocalSystem, Administrators];
    }

    private static T Restricted<T>(string inheritance)
        where T : FileSystemSecurity, new()
    {
        var security = new T();
        // In SDDL, P blocks the parent's entries, and FA is full access.
        var entries = string.Concat(Owners().Select(sid => $"(A;{inheritance};FA;;;{sid})"));
        security.SetSecurityDescriptorSddlForm($"D:P{entries}", AccessControlSections.Access);
        return security;
    }
}
