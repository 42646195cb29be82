using Akka.Actor;
using Akka.Event;

namespace Akka.Zab.Simulation.Scripts;

/// <summary>Copies the reasons that peers log for an election or a disconnect into the trace.</summary>
internal sealed class StageLog(Stage stage) : UntypedActor
{
    private static readonly string[] Events = ["looking for a leader", "disconnects server"];

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(Info));

    protected override void OnReceive(object message)
    {
        if (message is not Info info || info.Message.ToString() is not { } text || !text.StartsWith("Server ", StringComparison.Ordinal)
            || !Events.Any(phrase => text.Contains(phrase, StringComparison.Ordinal)))
        {
            return;
        }

        var line = text["Server ".Length..].Replace(": looking", " is looking", StringComparison.Ordinal)
            .Replace(": disconnects", " disconnects", StringComparison.Ordinal);
        stage.Note(line, notable: true);
    }
}
