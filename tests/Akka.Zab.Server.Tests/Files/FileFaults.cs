using System.Runtime.InteropServices;

namespace Akka.Zab.Server.Tests.Files;

internal enum FileCall
{
    Write,
    Sync,
    Rename,
}

/// <summary>Fails one system call of the current thread, in a process that has preloaded the library.</summary>
internal sealed class FileFaults(FileCall call, int position, int error = FileFaults.EIO)
{
    public const int EIO = 5, EBADF = 9, ENOSPC = 28;

    public const string Source = """
        #define _GNU_SOURCE
        #include <errno.h>
        #include <fcntl.h>
        #include <sys/syscall.h>
        #include <sys/uio.h>
        #include <unistd.h>

        static __thread int kind, left, error;
        int fail_call(int k, int at, int e) { int before = left; kind = k; left = at; error = e; return before; }
        static int fails(int k) { return k == kind && left > 0 && --left == 0 && (errno = error); }

        ssize_t pwrite64(int f, const void *b, size_t n, off64_t at) {
            return fails(0) ? -1 : syscall(SYS_pwrite64, f, b, n, at);
        }
        ssize_t pwritev64(int f, const struct iovec *v, int n, off64_t at) {
            if (!fails(0)) return syscall(SYS_pwritev, f, v, n, at, 0);
            syscall(SYS_pwritev, f, v, n - 1, at, 0);
            errno = error;
            return -1;
        }
        int fsync(int f) { return fails(1) ? -1 : syscall(SYS_fsync, f); }
        int fdatasync(int f) { return fails(1) ? -1 : syscall(SYS_fdatasync, f); }
        int rename(const char *from, const char *to) {
            return fails(2) ? -1 : syscall(SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, 0);
        }
        """;

    private static readonly Lazy<FailCall> _fail = new(() => Marshal.GetDelegateForFunctionPointer<FailCall>(
        NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "fail_call")));

    private delegate int FailCall(FileCall call, int position, int error);

    public FileCall Call => call;

    /// <summary>False if the last action made fewer calls than the position.</summary>
    public bool WasInjected { get; private set; }

    /// <summary>Runs an action under the fault, and returns its exception.</summary>
    public Exception? Run(Action action)
    {
        _fail.Value(call, position, error);
        var failure = Record.Exception(action);
        WasInjected = _fail.Value(call, 0, 0) == 0;
        return failure;
    }

    /// <summary>Asserts that an action fails, with the cause, exactly if it meets the fault.</summary>
    public Exception? Expect(Action action)
    {
        var failure = Run(action);
        Assert.True(WasInjected == failure is not null, $"Injected: {WasInjected}. {failure}");
        if (failure is not null) Assert.Contains("Input/output error", failure.Message);
        return failure;
    }
}
