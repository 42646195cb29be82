using System.Text.RegularExpressions;

namespace Akka.Zab.Repo.Tests.Examples;

public class ConfigurationPageTests
{
    private static readonly string _page =
        File.ReadAllText(Path.Combine(Repository.Folder, "src/docs/operate/production.md"));

    [Fact]
    public void The_sample_configures_one_of_three_servers()
    {
        using var files = new FolderOfFiles();
        var file = files.Write("zab.conf", Regex.Match(_page, "```hocon\n(.*?)```", RegexOptions.Singleline).Groups[1].Value);

        var plan = FolderOfFiles.Read(file, "akka.zab.server-id=2");

        Assert.Equal((3, "akka.tcp://zab@zab2.example.com:4051"), (plan.Settings.Members.Count, $"{plan.Address}"));
        Assert.Empty(plan.Given.Notes.Concat(plan.Warnings));
    }
}
