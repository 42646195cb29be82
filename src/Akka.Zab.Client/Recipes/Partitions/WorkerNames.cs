using System.Buffers;

namespace Akka.Zab.Client.Recipes;

/// <summary>
/// Recognises host names that do not survive a deployment. The order of joins and departures cannot tell: a rollout
/// looks like a scale-up that is followed by a restart.
/// </summary>
internal static class WorkerNames
{
    private const int ContainerIdLength = 12, PodSuffixLength = 5, MaxPodNameLength = 63;

    private static readonly SearchValues<char> Hex = SearchValues.Create("0123456789abcdef");
    private static readonly SearchValues<char> PodSuffix = SearchValues.Create("bcdfghjklmnpqrstvwxz2456789");

    /// <summary>True for the name of a Kubernetes Deployment's pod, and for a Docker container's id.</summary>
    public static bool IsGenerated(string name) => name.Split('-') switch
    {
        [{ Length: ContainerIdLength } id] => IsHex(id),
        [_, .., { Length: >= 4 and <= 10 } templateHash, { Length: PodSuffixLength }] when IsHex(templateHash) => true,
        // Kubernetes truncates a long name before it appends the suffix.
        _ => name.Length == MaxPodNameLength && !name.AsSpan(^PodSuffixLength).ContainsAnyExcept(PodSuffix),
    };

    private static bool IsHex(string text) => !text.AsSpan().ContainsAnyExcept(Hex);
}
