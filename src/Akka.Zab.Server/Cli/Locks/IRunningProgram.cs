namespace Akka.Zab.Server.Cli.Locks;

/// <summary>A program that runs under a lock, with every process that it starts.</summary>
internal interface IRunningProgram : IDisposable
{
    void Send(Message message);

    /// <summary>The next report, or null if there is none in time. An outcome comes last, when all processes are gone.</summary>
    Message? Receive(TimeSpan timeout);
}
