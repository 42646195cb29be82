using Akka.Configuration;
using Akka.Dispatch;

namespace Akka.Zab.Client.Dispatch;

/// <summary>
/// Creates an executor with inline dispatch:
/// <c>executor = "Akka.Zab.Client.Dispatch.HandOverExecutorConfigurator, Akka.Zab.Client"</c>.
/// </summary>
internal sealed class HandOverExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    /// <inheritdoc/>
    public override ExecutorService Produce(string id) => new HandOverExecutor(id);
}

/// <summary>
/// Runs actors on the .NET thread pool. An actor that receives a message from another one runs next on the same thread: a
/// request passes through several actors, and waking a thread takes longer than most of them need.
/// </summary>
internal sealed class HandOverExecutor(string id) : ExecutorService(id)
{
    /// <inheritdoc/>
    public override void Execute(IRunnable run)
    {
        if (!InlineDispatch.TryTake(run)) InlineDispatch.Queue(run);
    }

    /// <inheritdoc/>
    public override void Shutdown()
    {
        // The thread pool is shared, so there is nothing to stop.
    }
}
