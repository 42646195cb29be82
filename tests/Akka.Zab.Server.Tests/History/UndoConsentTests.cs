using System.Text.Json;
using System.Text.Json.Nodes;
using Akka.Zab.Client;
using Akka.Zab.Server.Cli.History;
using Akka.Zab.Server.Tests.Znodes;

namespace Akka.Zab.Server.Tests.History;

/// <summary><c>zab undo</c> first says which permissions it grants.</summary>
public sealed class UndoConsentTests(ScriptServer server) : IClassFixture<ScriptServer>
{
    [Fact]
    public async Task The_return_of_an_open_ACL_is_the_first_line_of_the_preview_and_is_in_the_JSON()
    {
        var zab = server.Client;
        await zab.CreateAsync("/p", []);
        var point = $"0x{(await zab.CreateAsync("/p/db", [1])).Stat.CreatedZxid:x}";
        await zab.SetAclAsync("/p/db", [new(Permissions.All, "ip", "127.0.0.1")]);
        await zab.DeleteAsync("/p", recursive: true);
        string[] undo = ["undo", "/p", "--to", point, "--servers", server.Address];

        var preview = await InProcessCommand.RunAsync([.. undo, "--dry-run"]);
        var plan = await zab.PlanUndoAsync("/p", HistoryPoint.Parse(point, default, TimeZoneInfo.Utc));
        using var json = new MemoryStream();
        await using (var writer = new Utf8JsonWriter(json)) UndoPrint.Write(writer, plan, isApplied: false);
        var script = await InProcessCommand.RunAsync([.. undo, "--yes", "--json"]);

        const string Grant = "grant     /p/db  More clients may get READ, WRITE, CREATE, DELETE and ADMIN";
        Assert.StartsWith(Grant, preview.Output.Split('\n')[1]);
        Assert.StartsWith(Grant, script.Errors);
        Assert.Equal(
            ["", "cdrwa"], JsonNode.Parse(json.ToArray())!["steps"]!.AsArray().Select(step => $"{step!["grants"]}"));
    }
}
