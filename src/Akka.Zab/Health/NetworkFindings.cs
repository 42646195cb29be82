using static Akka.Zab.Display;

namespace Akka.Zab.Health;

/// <summary>Explains why servers do not reach each other.</summary>
internal static class NetworkFindings
{
    private const string CheckNetwork = "Check the routes and firewall rules between their Akka.Remote ports.";

    public static IEnumerable<Finding> Of(Survey survey) => OfAbsent(survey).Concat(OfLinks(survey));

    private static IEnumerable<Finding> OfAbsent(Survey survey)
    {
        foreach (var group in survey.Members.Except(survey.Reached).GroupBy(survey.ContactWith))
        {
            int[] absent = [.. group];
            // The few that do not reach a quorum are more likely at fault than the quorum.
            var areMost = survey.Leader == 0 && survey.Reached.Length > 0 && survey.IsQuorum(absent);
            if (group.Key is Contact.SecretDiffers or Contact.TlsFails)
            {
                var (suspects, others) = areMost ? (survey.Reached, absent) : (absent, survey.Reached);
                yield return Separated(group.Key, FindingKind.Isolated, suspects, others);
            }
            else if (group.Key == Contact.Silent && areMost)
            {
                yield return new(
                    FindingKind.Unexplained, survey.Members,
                    $"{Capital(Servers(survey.Reached))} cannot reach {Servers(absent)}",
                    "Either the network is partitioned, or those servers are frozen or their machines are down. "
                    + "Ask them directly, with zab status.");
            }
            else
            {
                foreach (var server in absent) yield return OfAbsent(server, group.Key, survey.AddressOf(server));
            }
        }
    }

    private static Finding OfAbsent(int server, Contact contact, string address) => contact switch
    {
        Contact.Refused => new(
            FindingKind.NotRunning, [server], $"Server {server} is down: {address} refuses connections",
            "Start it. If its process runs or exits again, read its log."),
        Contact.UnknownHost => new(
            FindingKind.UnknownHost, [server],
            $"Server {server} is unreachable: the name in {address} does not resolve",
            "Check that its machine or pod exists, and its DNS record."),
        Contact.Silent => new(
            FindingKind.Silent, [server], $"Server {server} does not answer at {address}",
            "Check whether its process is frozen or overloaded, or its machine is down or cut off."),
        _ => new(
            FindingKind.Unexplained, [server], $"Server {server} has not answered yet", "Look again in a few seconds."),
    };

    private static IEnumerable<Finding> OfLinks(Survey survey)
    {
        var running = survey.Reached;
        var linked = Array.FindAll(running, one => running.Any(other => survey.Link(one, other) == Contact.Answers));
        var isolated = linked.Length > 0 ? running.Except(linked).ToArray() : [];
        foreach (var server in running)
        {
            var isIsolated = isolated.Contains(server);
            var others = isIsolated ? linked : running.Except(isolated).Where(other => other > server);
            int[] broken = [.. others.Where(other => survey.Link(server, other) >= Contact.Silent)];
            if (broken.Length == 0) continue;
            var cause = broken.Max(other => survey.Link(server, other));
            yield return isIsolated
                ? Separated(cause, FindingKind.Isolated, [server], broken)
                : Separated(cause, FindingKind.BrokenLink, [server], broken) with { Servers = [server, .. broken] };
        }
    }

    private static Finding Separated(Contact cause, FindingKind otherwise, int[] suspects, int[] others)
    {
        var (these, those) = (Servers(suspects), others.Length > 0 ? Servers(others) : "this server");
        return (cause, otherwise) switch
        {
            (Contact.SecretDiffers, _) => new(
                FindingKind.WrongSecret, suspects, $"The secret of {these} differs from that of {those}",
                "Give all servers the same akka.zab.secret, and restart those that you change. "
                + "But a copy for a restore drill must keep its own, and list only copies as members."),
            (Contact.TlsFails, _) => new(
                FindingKind.TlsFailure, suspects, $"The TLS handshake of {these} with {those} fails",
                "Check the certificate's CA, names and expiry, and which CAs each side trusts. "
                + "Their logs have the reason."),
            (_, FindingKind.Isolated) => new(
                otherwise, suspects, $"{Capital(these)} runs, but is cut off from {those}", CheckNetwork),
            _ => new(otherwise, suspects, $"The link between {these} and {those} is broken", CheckNetwork),
        };
    }
}
