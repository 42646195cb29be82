namespace Akka.Zab.Server.Tests.Settings;

/// <summary>Realistic settings files: each is read as intended, or refused with its cause.</summary>
public class InputTests
{
    [Theory]
    [InlineData("extra-brace.conf", "line 35", "an extra \"}\"")]
    [InlineData("missing-brace.conf", "line 68", "a \"}\" is missing", "the \"{\" of line 22")]
    [InlineData("missing-quote.conf", "line 64", "a quotation mark is missing")]
    [InlineData("missing-bracket.conf", "line 1", "a \"]\" is missing")]
    [InlineData("no-akka.conf", "line 1", "akka.zab")]
    [InlineData("empty.conf", "has no settings")]
    [InlineData("single-quotes.conf", "line 1", "single quotation marks")]
    [InlineData("cp1252.conf", "line 1", "not valid UTF-8")]
    [InlineData("appsettings.json", "none for akka.zab")]
    public void An_invalid_file_is_refused_with_its_cause(string file, params string[] parts)
    {
        var refusal = FolderOfFiles.Refusal(Input(file));
        Assert.Contains(file, refusal);
        foreach (var part in parts) Assert.Contains(part, refusal);
    }

    [Fact]
    public void An_include_of_HOCON_brings_the_settings_of_the_other_file()
    {
        var settings = FolderOfFiles.Read(Input("include-file.conf")).Settings;
        Assert.Equal((3, 2281, false), (settings.Members.Count, settings.TlsPort!.Port, settings.ClientPortEnabled));
    }

    [Fact]
    public void A_string_is_accepted_as_a_list_of_one()
    {
        Assert.Equal(["sasl"], FolderOfFiles.Read(Input("schemes-text.conf")).Settings.Sessions.RequiredSchemes);
        Assert.Equal(
            "akka.tcp://zab@zab1.example.com:4051",
            Assert.Single(FolderOfFiles.Read(Input("join-text.conf")).Settings.Join).ToString());
    }

    [Fact]
    public void A_comma_may_follow_a_section()
    {
        var settings = FolderOfFiles.Read(Input("comma-after-object.conf")).Settings;
        Assert.Equal((2999, 3000), (settings.ClientPort, settings.TickMs));
    }

    [Fact]
    public void An_element_is_added_to_the_default()
    {
        var plan = FolderOfFiles.Read(Input("plus-equals.conf"));
        Assert.Equal(["ruok", "srvr", "stat", "mntr", "isro", "conf", "mntr"], plan.Settings.FourLetterWords);
        Assert.Equal(["Some.Provider, Some"], plan.Config.GetStringList("akka.extensions"));
    }

    [Fact]
    public void A_variable_may_be_lowercase()
    {
        Assert.Equal(7, FolderOfFiles.Read(Input("lowercase-variable.conf")).Settings.ServerId);
        using var variable = new EnvironmentVariable("zab_id", "9");
        Assert.Equal(9, FolderOfFiles.Read(Input("lowercase-variable.conf")).Settings.ServerId);
    }

    [Fact]
    public void A_zoo_cfg_makes_the_server_that_it_describes()
    {
        var plan = FolderOfFiles.Read(Input("zoo.cfg"));
        Assert.Equal(
            (Path.GetFullPath("/var/lib/zookeeper"), 2999, 2000),
            (plan.Settings.DataFolder, plan.Settings.ClientPort, plan.Settings.TickMs));
        Assert.False(plan.HasRemoting);
        Assert.Empty(plan.Given.Notes);
    }

    private static string Input(string name) => Path.Combine(AppContext.BaseDirectory, "Settings", "Inputs", name);
}
