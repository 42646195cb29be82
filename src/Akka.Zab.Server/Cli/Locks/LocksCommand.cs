using System.CommandLine;
using System.Text.Json.Nodes;
using Akka.Zab.Client.Recipes;
using Akka.Zab.Pages.Locks;
using Akka.Zab.Server.Cli.Output;
using Akka.Zab.Server.Cli.Znodes;

namespace Akka.Zab.Server.Cli.Locks;

/// <summary><c>zab locks</c>: who holds and who waits for the locks in a subtree.</summary>
internal static class LocksCommand
{
    private const string Details = """
        To free a lock, stop its holder: the lock passes on when that session ends. If you cannot, delete the
        holder's znode with 'zab delete ZNODE'. The risk is two holders at once: the next waiter starts immediately,
        while the old holder may still be working, and may never notice. Only fencing tokens protect against that.

        It recognizes the recipes of Akka.Zab, Curator and kazoo, but no other locks, such as Patroni's leader key.
        An age counts from the request, so a holder's includes its wait.
        The console's Sessions page has each session's address.

        It walks the whole subtree, and can miss a lock that changes hands meanwhile. If ACLs hide znodes, it lists
        the other locks and gives exit code 1.

        JSON: unreadablePaths, and locks with path, name, kind, permits, holders and waiters. Each holder and waiter
        has client, process, session, znode, mode, since and ageMs.
        """;

    public static Command Create() => new ZnodeCommand(
        "locks",
        "Lists the locks, elections, semaphores and leases at and below a path, with holders, ages and waiters.",
        "zab locks /orders", Details).FromRootByDefault().Reads(static async (client, request, stop) =>
        {
            var (queues, unreadable) = await new LockSurvey(client, stop).ReadAsync(request.Path);
            var now = DateTimeOffset.UtcNow;
            if (request.Json) JsonOutput.Print(Json(queues, unreadable, now));
            else Print(request.Path, queues, now);

            if (unreadable is not [var first, ..]) return;
            throw new RefusedException(
                $"The list is incomplete: no permission to read {Display.Count(unreadable.Length, "znode")}, such as "
                + $"{TerminalText.Escape(first)}. Give a narrower path, or log in with --auth, --sasl or --cert.");
        });

    private static void Print(string path, WaitQueue[] queues, DateTimeOffset now)
    {
        foreach (var line in queues.SelectMany(queue => Lines(queue, now))) Console.WriteLine(line);
        // A scheduled job would log the note at every run.
        if (queues is not [] && Console.IsErrorRedirected) return;
        var none = queues is [] ? $"No known lock was found at or below {TerminalText.Escape(path)}. " : "";
        Console.Error.WriteLine($"zab: {none}{RecipeReader.Scope}");
    }

    private static IEnumerable<string> Lines(WaitQueue queue, DateTimeOffset now)
    {
        var name = queue.Title == queue.Path ? "" : $" {TerminalText.Quote(queue.Name)}";
        var permits = queue.Permits is { } count ? $", {Display.Count(count, "permit")}" : "";
        var waiting = queue.Waiting.IsEmpty ? "" : $", {queue.Waiting.Length} waiting";
        yield return $"{TerminalText.Escape(queue.Path)}  {queue.Noun}{name}{permits}{waiting}";
        foreach (var holder in queue.Holders)
        {
            yield return Line(queue.Kind == RecipeKind.Election ? "leader" : "holder", holder);
            yield return $"          znode {TerminalText.ShellWord(holder.Znode)}";
        }
        foreach (var waiter in queue.Waiting) yield return Line("waiter", waiter);

        string Line(string role, Contender one) =>
            $"  {role}  {(one.Name is null ? "unnamed" : TerminalText.Quote(one.Name))}, session 0x{one.Session:x}, "
            + (one.WaitNode.Kind != LockRules.Exclusive ? $"{one.WaitNode.Kind}, " : "")
            + $"age {Display.Since(one.Since, now)}";
    }

    private static JsonObject Json(WaitQueue[] queues, string[] unreadable, DateTimeOffset now) => new()
    {
        ["locks"] = new JsonArray([.. queues.Select(queue => Json(queue, now))]),
        ["unreadablePaths"] = new JsonArray([.. unreadable.Select(static path => (JsonNode)path)]),
    };

    private static JsonObject Json(WaitQueue queue, DateTimeOffset now) => new()
    {
        ["path"] = queue.Path,
        ["name"] = queue.Name,
        ["kind"] = queue.Noun,
        ["permits"] = queue.Permits,
        ["holders"] = new JsonArray([.. queue.Holders.Select(one => Json(one, now))]),
        ["waiters"] = new JsonArray([.. queue.Waiting.Select(one => Json(one, now))]),
    };

    private static JsonObject Json(Contender one, DateTimeOffset now) => new()
    {
        ["client"] = one.Name,
        ["process"] = one.Process,
        ["session"] = $"0x{one.Session:x}",
        ["znode"] = one.Znode,
        ["mode"] = one.WaitNode.Kind,
        ["since"] = one.Since.UtcDateTime,
        ["ageMs"] = Math.Max(0, (long)(now - one.Since).TotalMilliseconds),
    };
}
