namespace Akka.Zab.Client.Jute;

/// <summary>Names and classifies the operations of the client port.</summary>
internal static class OpCodeTable
{
    private enum Changes
    {
        Nothing,
        Znodes,
        Sessions,
        Ensemble,
    }

    /// <summary>Returns ZooKeeper's short name of the operation.</summary>
    public static string ShortName(this OpCode code) => RowOf(code).Name;

    /// <summary>True if the operation changes the replicated state.</summary>
    public static bool IsUpdate(this OpCode code) => RowOf(code).Changes != Changes.Nothing;

    /// <summary>True if the operation writes znodes that the client names.</summary>
    public static bool WritesZnodes(this OpCode code) => RowOf(code).Changes == Changes.Znodes;

    private static (string Name, Changes Changes) RowOf(OpCode code) => code switch
    {
        OpCode.Create or OpCode.Create2 or OpCode.CreateContainer or OpCode.CreateTtl => ("CREA", Changes.Znodes),
        OpCode.Delete or OpCode.DeleteTree => ("DELE", Changes.Znodes),
        OpCode.Exists => ("EXIS", Changes.Nothing),
        OpCode.GetData => ("GETD", Changes.Nothing),
        OpCode.SetData or OpCode.AddToNumber => ("SETD", Changes.Znodes),
        OpCode.GetAcl => ("GETA", Changes.Nothing),
        OpCode.SetAcl => ("SETA", Changes.Znodes),
        OpCode.GetChildren or OpCode.GetChildren2 or OpCode.GetChildrenPage => ("GETC", Changes.Nothing),
        OpCode.Sync or OpCode.Confirm => ("SYNC", Changes.Nothing),
        OpCode.Ping => ("PING", Changes.Nothing),
        OpCode.Multi => ("MULT", Changes.Znodes),
        OpCode.MultiRead or OpCode.PinnedRead => ("MLTR", Changes.Nothing),
        OpCode.Reconfig => ("RECO", Changes.Ensemble),
        OpCode.CheckWatches => ("CHKW", Changes.Nothing),
        OpCode.RemoveWatches => ("REMW", Changes.Nothing),
        OpCode.SetWatches => ("SETW", Changes.Nothing),
        OpCode.SetWatches2 => ("STW2", Changes.Nothing),
        OpCode.AddWatch or OpCode.ResumeWatch => ("ADDW", Changes.Nothing),
        OpCode.GetEphemerals => ("GETE", Changes.Nothing),
        OpCode.GetAllChildrenNumber => ("GETACN", Changes.Nothing),
        OpCode.WhoAmI => ("HOMI", Changes.Nothing),
        OpCode.CloseSession => ("CLOS", Changes.Sessions),
        _ => ("NA", Changes.Nothing),
    };
}
