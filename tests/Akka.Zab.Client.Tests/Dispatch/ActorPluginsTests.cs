using System.Reflection;
using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Dispatch;

namespace Akka.Zab.Client.Tests.Dispatch;

public sealed class ActorPluginsTests
{
    private readonly ActorProducerPipelineResolver _resolver = new(static () => NoLogger.Instance);
    private readonly Plugin _plugin = new();

    [Fact]
    public void Adding_a_plugin_does_not_fail_an_actor_that_is_starting()
    {
        _resolver.Register(new Interruption(() => ActorPlugins.Add(_resolver, _plugin)));

        Resolve();

        Assert.Contains(_plugin, Resolve());
    }

    [Fact]
    public void A_plugin_applies_once_to_a_type_that_has_started_before()
    {
        Resolve();

        ActorPlugins.Add(_resolver, _plugin);
        ActorPlugins.Add(_resolver, new Plugin());

        Assert.Same(_plugin, Assert.Single(Resolve().OfType<Plugin>()));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_field_that_is_missing_or_has_another_type_is_named(bool exists)
    {
        var failure = Assert.Throws<NotSupportedException>(
            () => AkkaLookups.Require<string>(exists ? AkkaLookups.Queue : null, "Mailbox.MessageQueue"));

        Assert.Contains("lacks the field Mailbox.MessageQueue", failure.Message);
    }

    // Akka.NET calls this at the start of each actor.
    private ActorProducerPipeline Resolve() => (ActorProducerPipeline)_resolver.GetType()
        .GetMethod("ResolvePipeline", BindingFlags.Instance | BindingFlags.NonPublic)!
        .Invoke(_resolver, [typeof(ReceiveActor)])!;

    private sealed class Plugin : ActorProducerPluginBase;

    /// <summary>Runs an action while the resolver enumerates its plug-ins, as another thread may.</summary>
    private sealed class Interruption(Action action) : ActorProducerPluginBase
    {
        public override bool CanBeAppliedTo(Type actorType)
        {
            action();
            return false;
        }
    }
}
