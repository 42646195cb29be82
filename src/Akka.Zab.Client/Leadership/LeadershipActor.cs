using Akka.Actor;
using Akka.Event;
using Akka.Zab.Client.Recipes;

namespace Akka.Zab.Client.Leadership;

/// <summary>Stands for a candidate again and again, and tells it when it leads and when no longer.</summary>
internal sealed class LeadershipActor : UntypedActor
{
    private sealed record Failed(CancellationTokenSource Resigned, LeadershipOver Over)
        : INoSerializationVerificationNeeded;

    private readonly IActorRef _candidate;
    private readonly IActorRef _self;
    private readonly Candidacy _candidacy;
    private CancellationTokenSource _resigned = new();

    public LeadershipActor(ZabElection election, IActorRef candidate)
    {
        _candidate = candidate;
        _self = Self;
        _candidacy = new Candidacy(election, message => candidate.Tell(message, _self), Context.GetLogger());
    }

    protected override void PreStart()
    {
        Context.Watch(_candidate);
        Stand();
    }

    // Not started again: whoever asked for it is told, and may ask again.
    protected override void PreRestart(Exception reason, object message)
    {
        PostStop();
        Context.Stop(Self);
    }

    protected override void PostRestart(Exception reason)
    {
    }

    protected override void PostStop() => _resigned.Cancel();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Failed failed when failed.Resigned == _resigned && !_resigned.IsCancellationRequested:
                _candidate.Tell(failed.Over, Self);
                Context.Stop(Self);
                break;
            case Resign:
                _resigned.Cancel();
                break;
            case StandAgain when _resigned.IsCancellationRequested:
                _resigned = new CancellationTokenSource();
                Stand();
                break;
            case Terminated terminated when terminated.ActorRef.Equals(_candidate):
                Context.Stop(Self);
                break;
        }
    }

    private void Stand() => StandAsync(_resigned).Forget();

    private async Task StandAsync(CancellationTokenSource resigned)
    {
        if (await _candidacy.RunAsync(resigned.Token).ConfigureAwait(false) is { } over)
            _self.Tell(new Failed(resigned, over), _self);
    }
}
