using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.TestKit;
using Akka.Zab.History;

namespace Akka.Zab.Tests.History;

/// <summary>A very slow journal recovery, in virtual time.</summary>
public sealed class SlowStartTests() : ActorTest(ConfigurationFactory.ParseString(
    $$"""
    akka.loglevel = OFF
    akka.scheduler.implementation = "Akka.TestKit.TestScheduler, Akka.TestKit"
    akka.zab.journal.class = "{{typeof(SlowJournal).AssemblyQualifiedName}}"
    akka.zab.snapshots.class = "Akka.Persistence.Snapshot.MemorySnapshotStore, Akka.Persistence"
    """).WithFallback(ZabSettings.Reference))
{
    [Fact]
    public void Recovery_does_not_time_out_when_the_journal_is_silent_for_an_hour()
    {
        var history = CreateTestProbe().ChildActorOf(
            TestServices.History(HistorySettings.Default, CreateTestProbe()));
        history.Tell(new OpenHistory(), TestActor);
        var journal = Akka.Persistence.Persistence.Instance.Apply(Sys).JournalFor("akka.zab.journal");
        AwaitAssert(() => Assert.True(journal.Ask<bool>("asked?", TimeSpan.FromSeconds(3)).Result));

        for (var minute = 0; minute < 60; minute++)
            ((TestScheduler)Sys.Scheduler).Advance(TimeSpan.FromMinutes(1));
        journal.Tell("answer");

        ExpectMsg<Recovered>();
    }

    public sealed class SlowJournal : UntypedActor
    {
        private IActorRef? asker;

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case ReplayMessages replay:
                    asker = replay.PersistentActor;
                    break;
                case "asked?":
                    Sender.Tell(asker is not null);
                    break;
                case "answer":
                    asker.Tell(new RecoverySuccess(0));
                    break;
            }
        }
    }
}
