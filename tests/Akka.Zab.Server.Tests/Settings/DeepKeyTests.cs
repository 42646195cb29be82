namespace Akka.Zab.Server.Tests.Settings;

/// <summary>The dots of a key count against the same limit as braces.</summary>
public sealed class DeepKeyTests : IDisposable
{
    private readonly FolderOfFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData(1, 65, 0), InlineData(2, 33, 0), InlineData(1, 1, 65)]
    public void A_deeper_key_is_refused_with_its_line(int sections, int names, int referred) =>
        Assert.Matches("line 2.*more than 64 levels", FolderOfFiles.Refusal(Write(sections, names, referred)));

    [Fact]
    public void A_key_at_the_limit_is_read() =>
        Assert.Equal("deep", FolderOfFiles.Read(Write(2, 32, 64)).Settings.Name);

    private static string Key(string name, int count) => string.Join('.', Enumerable.Repeat(name, count));

    private string Write(int sections, int names, int referred)
    {
        var setting = $"{Key("a", names)} = {(referred > 0 ? $"${{?{Key("b", referred)}}}" : "1")}";
        for (var i = 1; i < sections; i++) setting = $"{Key("a", names)} {{ {setting} }}";
        return _files.Write("zab.conf", $"akka.zab.name = deep\n{setting}\n");
    }
}
