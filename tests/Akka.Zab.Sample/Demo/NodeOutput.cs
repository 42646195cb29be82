namespace Akka.Zab.Sample.Demo;

/// <summary>Reads a node's state from what it has printed.</summary>
public static class NodeOutput
{
    /// <summary>True if the node's cluster has so many members that are up and reachable, and no others.</summary>
    public static bool Sees(string output, int servers, int nodes) =>
        output.Split('\n').LastOrDefault(line => line.StartsWith("members: ", StringComparison.Ordinal))
        == $"members: servers {servers}, nodes {nodes}";

    /// <summary>The singleton and the entities that run on the node.</summary>
    public static HashSet<string> RunningActors(string output)
    {
        HashSet<string> running = [];
        foreach (var words in output.Split('\n').Select(line => line.Split(' ', 2)))
        {
            if (words is [var started, "has started"]) running.Add(started);
            if (words is [var stopped, "has stopped"]) running.Remove(stopped);
        }
        return running;
    }
}
