using System.ComponentModel;
using System.Diagnostics;

namespace Akka.Zab.Server.Cli;

/// <summary>Checks that the account of a service can use the files that its unit needs.</summary>
internal sealed class ServiceAccount(string name)
{
    /// <summary>Returns the file, or a folder above it, that may be closed to the account; null if none is.</summary>
    /// <param name="path">An absolute path.</param>
    /// <param name="execute">True to run a program or enter a folder; false to read a file.</param>
    public string? Obstacle(string path, bool execute)
    {
        if (OperatingSystem.IsWindows() || name is "root" or "0" || name == Environment.UserName) return null;
        if (Path.GetDirectoryName(path) is { } parent && Obstacle(parent, execute: true) is { } closed) return closed;
        var needed = execute ? UnixFileMode.OtherExecute : UnixFileMode.OtherRead;
        return !Path.Exists(path) || File.GetUnixFileMode(path).HasFlag(needed) || Probe(path, execute) ? null : path;
    }

    /// <summary>Tries the access as the account, which may have it as the owner, by a group or by an ACL.</summary>
    private bool Probe(string path, bool execute)
    {
        try
        {
            var start = new ProcessStartInfo("/usr/bin/test", [execute ? "-x" : "-r", path]) { UserName = name };
            return Process.Run(start).ExitCode == 0;
        }
        catch (Win32Exception)
        {
            // The account does not exist yet, or this process is not root's.
            return false;
        }
    }
}
