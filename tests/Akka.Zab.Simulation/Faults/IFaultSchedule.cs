namespace Akka.Zab.Simulation.Faults;

/// <summary>Injects the faults of a run.</summary>
internal interface IFaultSchedule
{
    /// <summary>False while the faults must continue, because a check is undecided.</summary>
    bool MayStop => true;

    void Start();

    /// <summary>Repairs everything, so that the final checks can run.</summary>
    void StopAll();
}
