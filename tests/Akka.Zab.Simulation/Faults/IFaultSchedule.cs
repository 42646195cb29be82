namespace Akka.Zab.Simulation.Faults;

/// <summary>Injects the faults of a run.</summary>
internal interface IFaultSchedule
{
    void Start();

    /// <summary>Repairs everything, so that the final checks can run.</summary>
    void StopAll();
}
