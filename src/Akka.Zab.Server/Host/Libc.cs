using System.Runtime.InteropServices;

[assembly: DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]

namespace Akka.Zab.Server.Host;

/// <summary>The C library's process control, which .NET does not expose. Constants are those of Linux and macOS.</summary>
internal static class Libc
{
    public const int SIGHUP = 1, SIGINT = 2, SIGQUIT = 3, SIGKILL = 9, SIGALRM = 14, SIGTERM = 15, SIGTTIN = 21, SIGTTOU = 22;
    public const int ENOENT = 2, ESRCH = 3, EINTR = 4;
    public const int WNOHANG = 1, WUNTRACED = 2;
    public const int PR_SET_NAME = 15, PR_SET_CHILD_SUBREAPER = 36;
    public const int SYS_pidfd_send_signal = 424, SYS_pidfd_open = 434;
    public const int F_GETFD = 1;
    public const int AF_UNIX = 1, SOCK_STREAM = 1;
    public const short POLLIN = 1, POLLERR = 8, POLLHUP = 16, POLLRDBAND = 128;
    public const short POSIX_SPAWN_SETSIGDEF = 4, POSIX_SPAWN_SETSIGMASK = 8;
    public const nint SIG_DFL = 0, SIG_IGN = 1;

    private const string Library = "libc";

    public static int SIGUSR1 => OperatingSystem.IsLinux() ? 10 : 30;

    public static int SIGUSR2 => OperatingSystem.IsLinux() ? 12 : 31;

    public static int SIGCHLD => OperatingSystem.IsLinux() ? 17 : 20;

    public static int SIGTSTP => OperatingSystem.IsLinux() ? 20 : 18;

    public static int SIGCONT => OperatingSystem.IsLinux() ? 18 : 19;

    [StructLayout(LayoutKind.Sequential)]
    public record struct PollFd(int Descriptor, short Events, short ReturnedEvents = 0);

    [DllImport(Library, SetLastError = true)]
    public static extern int poll(ref PollFd descriptor, nuint count, int milliseconds);

    [DllImport(Library, SetLastError = true)]
    public static extern int socketpair(int domain, int type, int protocol, [Out] int[] descriptors);

    [DllImport(Library)]
    public static extern int open(byte[] path, int flags);

    [DllImport(Library, SetLastError = true)]
    public static extern nint read(int descriptor, ref byte buffer, nint count);

    [DllImport(Library, SetLastError = true)]
    public static extern nint write(int descriptor, byte[] buffer, nint count);

    [DllImport(Library)]
    public static extern int close(int descriptor);

    [DllImport(Library)]
    public static extern int fcntl(int descriptor, int command);

    [DllImport(Library)]
    public static extern int kill(int process, int signal);

    [DllImport(Library)]
    public static extern nint signal(int signal, nint handler);

    [DllImport(Library)]
    public static extern int sigaction(int signal, nint action, [Out] nint[] previous);

    [DllImport(Library)]
    public static extern int waitpid(int process, out int status, int options);

    [DllImport(Library)]
    public static extern int setenv(byte[] name, byte[] value, int overwrite);

    [DllImport(Library)]
    public static extern int execv(byte[] path, nint[] arguments);

    [DllImport(Library)]
    public static extern int setsid();

    [DllImport(Library)]
    public static extern int getpgrp();

    [DllImport(Library)]
    public static extern int tcgetpgrp(int descriptor);

    [DllImport(Library)]
    public static extern int prctl(int option, nint second, nint third, nint fourth, nint fifth);

    [DllImport(Library)]
    public static extern int prctl(int option, byte[] second, nint third, nint fourth, nint fifth);

    [DllImport(Library, SetLastError = true)]
    public static extern nint syscall(nint number, nint first, nint second, nint third, nint fourth);

    [DllImport(Library)]
    public static extern int posix_spawnp(out int process, nint file, nint actions, nint attributes, nint[] arguments, nint[] environment);

    [DllImport(Library)]
    public static extern int posix_spawnattr_init(nint attributes);

    [DllImport(Library)]
    public static extern int posix_spawnattr_setflags(nint attributes, short flags);

    [DllImport(Library)]
    public static extern int posix_spawnattr_setsigdefault(nint attributes, byte[] signals);

    [DllImport(Library)]
    public static extern int posix_spawnattr_setsigmask(nint attributes, byte[] signals);

    [DllImport(Library)]
    public static extern int posix_spawnattr_destroy(nint attributes);

    [DllImport(Library)]
    public static extern int posix_spawn_file_actions_init(nint actions);

    [DllImport(Library)]
    public static extern int posix_spawn_file_actions_addclose(nint actions, int descriptor);

    [DllImport(Library)]
    public static extern int posix_spawn_file_actions_destroy(nint actions);

    /// <summary>macOS only.</summary>
    [DllImport(Library)]
    public static extern int proc_listallpids([Out] int[]? processes, int bytes);

    /// <summary>macOS only.</summary>
    [DllImport(Library)]
    public static extern int proc_pidinfo(int process, int flavor, ulong argument, [Out] byte[] buffer, int bytes);
}
