using Akka.Zab.Client;
using Akka.Zab.Migration;
using Akka.Zab.Server.Cli.Migration;

namespace Akka.Zab.Server.Tests.Files;

/// <summary>Linux reports times that no calendar holds for all files, as btrfs can after a power cut.</summary>
[Trait("Tier", "System")]
public sealed class ImpossibleTimeTests : IDisposable
{
    private const int CloseSession = -11;

    private const string Source = """
        #define _GNU_SOURCE
        #include <dlfcn.h>
        #include <fcntl.h>
        #include <stdlib.h>
        #include <string.h>
        #include <sys/stat.h>
        #include <sys/syscall.h>
        #include <unistd.h>

        static long long seconds(void) { return atoll(getenv("FILE_TIME")); }

        static int with_birth(int folder, const char *path, int flags, unsigned mask, struct statx *out) {
            int failed = syscall(SYS_statx, folder, path, flags, mask, out);
            out->stx_mask |= STATX_BTIME;
            out->stx_btime.tv_sec = seconds();
            return failed;
        }

        /* .NET reads the time of the last write with one of these two. */
        int lstat64(const char *path, struct stat64 *out) {
            int failed = fstatat64(AT_FDCWD, path, out, AT_SYMLINK_NOFOLLOW);
            if (S_ISREG(out->st_mode) && strcasestr(path, "zab")) out->st_mtime = seconds();
            return failed;
        }
        int __lxstat64(int version, const char *path, struct stat64 *out) { return lstat64(path, out); }

        /* P/Invoke asks libc itself, past any preloaded library. */
        void *dlsym(void *library, const char *name) {
            if (strcmp(name, "statx") == 0) return with_birth;
            return ((void *(*)(void *, const char *))dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.34"))(library, name);
        }
        """;

    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [ToolFact("/usr/bin/gcc", "/proc/version")]
    public async Task A_server_starts_reports_its_state_and_continues_its_history()
    {
        var (library, port) = (_files.PathOf("times.so"), FreePorts.One());
        new Command("gcc", "-shared", "-fPIC", "-o", library, _files.Write("times.c", Source)).Run();
        var settings = _files.Write("zab.conf", $"akka.zab.client-port {{ host = \"127.0.0.1\", port = {port} }}");
        var data = Directory.CreateDirectory(_files.PathOf("data")).FullName;
        using var former = new HandwrittenFiles();
        former.Log([HandwrittenFiles.Record(1, CloseSession)]);

        foreach (var seconds in (long[])[0, long.MaxValue, long.MinValue, -62_135_596_800])
        {
            SourceRecorder.Of([ZooKeeperSource.Resolve(former.Folder)], null, null, 1).Save(data);
            await using var server = ZabProcess.StartWith(
                new Dictionary<string, string> { ["LD_PRELOAD"] = library, ["FILE_TIME"] = $"{seconds}" },
                "server", "--config", settings, "--data", data);
            await server.LineAsync("serves after");
            await FourLetterClient.WaitUntilServingAsync(port);
            await using var client = await ZabClient.ConnectAsync($"127.0.0.1:{port}");

            var written = await client.SetDataAsync("/", [1]);

            Assert.Equal([1], (await client.GetDataAtAsync("/", HistoryPoint.FromZxid(written.ModifiedZxid))).Data!);
        }
    }
}
