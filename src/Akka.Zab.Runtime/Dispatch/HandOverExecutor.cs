using Akka.Configuration;
using Akka.Dispatch;

namespace Akka.Zab.Client.Dispatch;

/// <summary>
/// Makes the executor of a dispatcher whose threads go on with the actor to which they gave work:
/// <c>executor = "Akka.Zab.Client.Dispatch.HandOverExecutorConfigurator, Akka.Zab.Client"</c>.
/// </summary>
internal sealed class HandOverExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    /// <inheritdoc/>
    public override ExecutorService Produce(string id) => new HandOverExecutor(id);
}

/// <summary>
/// Runs actors on .NET's thread pool. An actor that is given work by another one runs next on the same thread. A request
/// passes several actors one after the other, and waking a thread takes longer than what most of them do with it.
/// </summary>
internal sealed class HandOverExecutor(string id) : ExecutorService(id)
{
    /// <inheritdoc/>
    public override void Execute(IRunnable run)
    {
        if (!HandOver.TryTake(run)) HandOver.Queue(run);
    }

    /// <inheritdoc/>
    public override void Shutdown()
    {
        // The threads are .NET's.
    }
}
