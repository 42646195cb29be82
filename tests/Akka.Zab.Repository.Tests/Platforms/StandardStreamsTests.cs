using System.Diagnostics;
using System.Text;
using Akka.Zab.Server.Cli.Output;

namespace Akka.Zab.Repo.Tests.Platforms;

public sealed class StandardStreamsTests
{
    [Fact]
    public void Typed_text_is_UTF8_and_ends_at_Ctrl_Z() =>
        Assert.Equal("日本\r\n"u8.ToArray(), StandardStreams.ReadTyped(new StringReader("日本\r\n\u001a\r\n")));

    [Fact]
    public async Task A_pipe_receives_every_script_in_UTF8()
    {
        var program = typeof(StandardStreams).Assembly.Location;
        var start = new ProcessStartInfo(Command.DotNetHost, [program, "größe-日本"])
        {
            RedirectStandardError = true,
            StandardErrorEncoding = Encoding.UTF8,
        };
        using var zab = Process.Start(start)!;

        Assert.Contains("größe-日本", await zab.StandardError.ReadToEndAsync());
    }
}
