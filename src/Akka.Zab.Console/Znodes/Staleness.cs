using Akka.Zab.Pages.Ensemble;

namespace Akka.Zab.Pages.Znodes;

/// <summary>Decides whether this server's copy of the tree may be shown as the present.</summary>
internal static class Staleness
{
    /// <summary>Returns why the copy may be out of date; null while the server is part of a quorum.</summary>
    public static string? Of(EnsembleState? state) => state switch
    {
        { HasNoQuorum: true } => "This server has no quorum.",
        { Leader: 0 } => "This server has no leader.",
        _ => null,
    };
}
