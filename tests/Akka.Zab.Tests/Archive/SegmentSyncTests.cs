using Akka.Zab.Archive;
using Akka.Zab.Tree;

namespace Akka.Zab.Tests.Archive;

public sealed class SegmentSyncTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("zab-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Only_the_open_segment_is_unsynced()
    {
        using var writer = new ArchiveFolderWriter(_folder, segmentBytes: 1000);
        writer.StartRun(ZnodeTree.Empty, DateTimeOffset.UnixEpoch);
        var encoder = new BatchEncoder();
        for (var i = 1u; i <= 4; i++)
        {
            encoder.Add(new(new(Zxid.Of(1, i), i, 0, 0), new SetDataTxn("/", new byte[1000], 0)));
            writer.Append(encoder.Finish());
        }
        writer.Flush();

        var segments = Assert.Single(ArchiveRun.List(_folder)).Segments;
        Assert.Equal(4, segments.Length);
        Assert.Equal([segments[^1].Path], writer.TakeUnsynced());
    }
}
