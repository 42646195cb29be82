using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Zab.Client;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Recipes.Tests;

/// <summary>Documents that an operator or another version of the application has written.</summary>
public sealed partial class ConfigurationDocumentTests(Ensembles ensembles) : TestsOfEnsembles(ensembles)
{
    private const string Routes = "{'Routes':[{'Host':'a','Tls':1},{'Host':'b','Tls':2}]}";

    [Fact]
    public async Task Names_are_read_in_any_case_at_every_depth()
    {
        await using var mail = await StartAsync(
            "{'limit':500,'RELAY':{'host':'r'},'routes':[{'hOst':'a'}],'domains':{'limit':{'host':'d'}},"
            + "'store':{'kind':'disk','folder':'f'},'window':{'hours':2}}");

        var current = mail.Current!;
        Assert.Equal((500, "r", "a"), (current.Limit, current.Relay?.Host, current.Routes?[0].Host));
        Assert.Equal(new Route("d"), current.Domains?["limit"]);
        Assert.Equal((new Disk("f"), new Window(2)), (current.Store, current.Window));
    }

    [Fact]
    public async Task Of_two_spellings_the_last_counts_and_an_update_leaves_one()
    {
        await using var mail = await StartAsync("{'Limit':100,'limit':500}");

        await mail.UpdateAsync(static now => now! with { Limit = now.Limit + 1 });

        await AssertStoredAsync("{'Limit':501}");
    }

    [Fact]
    public async Task An_error_has_its_position_in_the_stored_text()
    {
        await using var mail = await StartAsync("{\n'relay': {},\n'limit': 'many'\n}");

        Assert.Equal(2, mail.Invalid?.LineNumber);
    }

    [Fact]
    public async Task Names_that_differ_only_in_case_stay_apart()
    {
        var zab = await Client(Via.Wire);
        await zab.CreateAsync("/c", Bytes("{'m':1,'M':2}"));

        await using var units = await ZabConfiguration<Units>.StartAsync(zab, "/c", MailJson.Default.Units);

        Assert.Equal(new Units(1, 2), units.Current);
    }

    [Theory]
    [InlineData("{'Limit':1,'Paused':true,'Note':null}", "{'Limit':2,'Paused':true,'Note':null}")]
    [InlineData("{'Relay':{'Host':'r','Tls':{'On':[1]}}}", "{'Limit':2,'Relay':{'Host':'r','Tls':{'On':[1]}}}")]
    [InlineData("{'Domains':{'a':{'Host':'a','Tls':1}}}", "{'Limit':2,'Domains':{'a':{'Host':'a','Tls':1}}}")]
    [InlineData("{'Routes':[{'Tls':1},{'Tls':2},null]}", "{'Limit':2,'Routes':[{'Tls':1},{'Tls':2},null]}")]
    [InlineData("{'Store':{'kind':'disk','Sync':1}}", "{'Limit':2,'Store':{'kind':'disk','Sync':1}}")]
    [InlineData("{'Window':{'Hours':1,'Zone':'Z'}}", "{'Limit':2,'Window':{'Hours':1,'Zone':'Z'}}")]
    [InlineData("{'Limit':1, /* by hand */ 'Tags':[1,],}", "{'Limit':2,'Tags':[1]}")]
    [InlineData("{'Paused':false,'Paused':true}", "{'Limit':2,'Paused':true}")]
    [InlineData("{'Relay':{'Host':'a','Tls':1},'relay':{'Host':'b'}}", "{'Limit':2,'Relay':{'Host':'b'}}")]
    public async Task An_update_keeps_the_fields_that_its_type_lacks(string stored, string expected)
    {
        await using var mail = await StartAsync(stored);

        await mail.UpdateAsync(static now => now! with { Limit = 2 });

        await AssertStoredAsync(expected);
    }

    [Fact]
    public async Task An_update_keeps_them_with_reflection_too()
    {
        var options = new JsonSerializerOptions(MailJson.Default.Options)
        {
            TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        };
        await using var mail = await StartAsync(
            "{'relay':{'host':'r','Tls':1}}", (JsonTypeInfo<Mail>)options.GetTypeInfo(typeof(Mail)));

        await mail.UpdateAsync(static now => now! with { Limit = 2 });

        await AssertStoredAsync("{'Limit':2,'Relay':{'Host':'r','Tls':1}}");
    }

    [Fact]
    public async Task What_an_update_removes_or_replaces_goes_with_its_fields()
    {
        await using var mail = await StartAsync(
            "{'Limit':1,'Relay':{'Tls':1},'Domains':{'a':{'Tls':1},'b':{'Tls':2}},'Store':{'kind':'disk','Sync':1}}");

        await mail.UpdateAsync(static now =>
        {
            now!.Domains!.Remove("a");
            return new Mail { Domains = now.Domains, Store = new Memory() };
        });

        await AssertStoredAsync("{'Domains':{'b':{'Tls':2}},'Store':{'kind':'memory'}}");
    }

    [Theory]
    [InlineData("b", "[{'Host':'b','Tls':2}]")]
    [InlineData("cba", "[{'Host':'c'},{'Host':'b','Tls':2},{'Host':'a','Tls':1}]")]
    public async Task The_fields_of_an_element_follow_it_in_its_list(string hosts, string expected)
    {
        await using var mail = await StartAsync(Routes);

        await mail.UpdateAsync(_ => RoutesTo(hosts));

        await AssertStoredAsync($"{{'Routes':{expected}}}");
    }

    [Fact]
    public async Task An_element_that_may_have_moved_and_changed_refuses_the_update_only_with_such_fields()
    {
        await using var mail = await StartAsync(Routes);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => mail.UpdateAsync(_ => RoutesTo("bx")));

        Assert.Contains("$.Routes", refusal.Message);
        await AssertStoredAsync(Routes);
        await Clients[0].SetDataAsync("/c", Bytes("{'Routes':[{'Host':'a'},{'Host':'b','Tls':2}]}"));
        await mail.UpdateAsync(_ => RoutesTo("bx"));
        await AssertStoredAsync("{'Routes':[{'Host':'b','Tls':2},{'Host':'x'}]}");
    }

    [Theory]
    [InlineData("[{'Host':'a','Tls':1},{'Host':'b','Tls':2}]", "xb")]
    [InlineData("[{'Host':'a','Tls':1},{'Host':'b','Tls':2}]", "xy")]
    [InlineData("[{'Host':'a','Port':1,'Tls':1},{'Host':'a','Port':2}]", "aa")]
    [InlineData("[{'Host':'a','Port':1,'Tls':1},{'Host':'a'}]", "aa")]
    [InlineData("[{'Host':'a','Tls':1},{'Host':'a'}]", "a")]
    [InlineData("[{'Host':'a','Port':1,'Tls':1},{'Host':'b','Port':2,'Tls':2}]", "ba")]
    public async Task An_element_inherits_no_fields_of_another(string routes, string hosts)
    {
        await using var mail = await StartAsync($"{{'Routes':{routes}}}");

        await Assert.ThrowsAsync<InvalidOperationException>(() => mail.UpdateAsync(_ => RoutesTo(hosts)));

        await AssertStoredAsync($"{{'Routes':{routes}}}");
    }

    [Fact]
    public async Task A_name_identifies_an_element()
    {
        await using var mail = await StartAsync("{'Users':[{'Role':'dev','Name':'bob','Admin':true}]}");

        await Assert.ThrowsAsync<InvalidOperationException>(
            () => mail.UpdateAsync(_ => new Mail { Users = [new User("dev", "eve")] }));
        await mail.UpdateAsync(_ => new Mail { Users = [new User("ops", "bob")] });

        await AssertStoredAsync("{'Users':[{'Role':'ops','Name':'bob','Admin':true}]}");
    }

    private static Mail RoutesTo(string hosts) => new() { Routes = [.. hosts.Select(host => new Route($"{host}"))] };

    private static byte[] Bytes(string json) => Encoding.UTF8.GetBytes(json.Replace('\'', '"'));

    private async Task<ZabConfiguration<Mail>> StartAsync(string stored, JsonTypeInfo<Mail>? type = null)
    {
        var zab = await Client(Via.Wire);
        await zab.CreateAsync("/c", Bytes(stored));
        return await ZabConfiguration<Mail>.StartAsync(zab, "/c", type ?? MailJson.Default.Mail, Patient);
    }

    private async Task AssertStoredAsync(string expected) => Assert.Equal(
        JsonNode.Parse(Bytes(expected))!.ToJsonString(),
        Encoding.UTF8.GetString((await Clients[0].GetDataAsync("/c")).Data!));

    internal sealed record Mail
    {
        public int Limit { get; init; }

        public Route? Relay { get; init; }

        public List<Route>? Routes { get; init; }

        public List<User>? Users { get; init; }

        public Dictionary<string, Route>? Domains { get; init; }

        public Store? Store { get; init; }

        public Window? Window { get; init; }
    }

    internal sealed record Route(string? Host, int Port = 0);

    internal sealed record User(string Role, string Name);

    internal readonly record struct Window(int Hours);

    [JsonDerivedType(typeof(Disk), "disk"), JsonDerivedType(typeof(Memory), "memory")]
    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    internal abstract record Store
    {
        /// <summary>A name that differs from the discriminator's only in case.</summary>
        public string? Kind { get; init; }
    }

    internal sealed record Disk(string? Folder) : Store;

    internal sealed record Memory : Store;

    internal sealed record Units(
        [property: JsonPropertyName("m")] int Milli, [property: JsonPropertyName("M")] int Mega);

    [JsonSerializable(typeof(Mail)), JsonSerializable(typeof(Units))]
    [JsonSourceGenerationOptions(
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, AllowTrailingCommas = true,
        ReadCommentHandling = JsonCommentHandling.Skip)]
    internal sealed partial class MailJson : JsonSerializerContext;
}
