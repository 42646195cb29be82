using System.Text.RegularExpressions;

namespace Akka.Zab.Repo.Tests.Packages;

/// <summary>README's snippets for seed nodes and messages, with only the packages that it names for them.</summary>
internal static class ReadmeProgram
{
    private static string Paragraph => File.ReadLines(Path.Combine(Repository.Folder, "README.md"))
        .Single(line => line.StartsWith("**As [seed nodes]", StringComparison.Ordinal));

    /// <summary>Returns the options with which README starts <c>zab dev</c> for the snippets.</summary>
    public static string[] DevOptions() =>
        Assert.Single(Regex.Matches(Paragraph, "`zab dev ([^`]+)`")).Groups[1].Value.Split(' ');

    /// <summary>The singleton follows the price. It creates the znode when it has seen it missing.</summary>
    public static string For(string servers)
    {
        var akka = typeof(Actor.ActorSystem).Assembly.GetName().Version!.ToString(3);
        var packages = Regex.Matches(Paragraph, @"(?<=`)Akka\.[\w.]+")
            .Select(name => $"#:package {name}@{(name.Value.Contains(".Zab.") ? "*" : akka)}");
        var samples = MarkdownPage.Read("README.md").Samples.ToList();
        var joining = samples.Single(code => code.Contains("WithZabSeedNodes"));
        return $$"""
            #:sdk Microsoft.NET.Sdk.Web
            #:property PublishAot=false
            #:property NoWarn=NU1603
            {{string.Join('\n', packages)}}
            using Akka.Actor;
            using Akka.Cluster.Hosting;
            using Akka.Hosting;
            using Akka.Remote.Hosting;
            using Akka.Zab.Client;
            using Akka.Zab.Client.Actors;
            using Akka.Zab.Hosting;

            var builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Configuration["Zab:ConnectionString"] = "{{servers}}";
            {{joining}}
            await builder.Build().RunAsync();

            class Billing : ReceiveActor
            {
                readonly IActorRef zab = ZabClientActor.Start(Context.System);

                public Billing(long fencingToken)
                {
                    {{samples.Single(code => code.Contains("SetPrice"))}}
                }

                void SetPrice(byte[]? data)
                {
                    if (data is null) zab.Tell(new Create("/price", [7], Acl.Open), ActorRefs.NoSender);
                    else Console.WriteLine($"The price is {data[0]}.");
                }
            }
            """;
    }
}
