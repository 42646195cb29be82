using Akka.Zab.Hosting;
using Akka.Zab.Migration;
using Akka.Zab.Server.Configuration;
using Akka.Zab.Server.Host;
using Akka.Zab.Tree;

namespace Akka.Zab.Server.Cli.Migration;

/// <summary>The steps of a cut-over, in the process that follows ZooKeeper. They block the thread of their connection.</summary>
/// <param name="zooCfg">Names the logs if the command names none.</param>
/// <param name="serving">Completes when the new server serves clients.</param>
internal sealed class CutOver(ServerPlan server, ZooKeeperObserver observer, WarmCopy warm, VoterWatch voters, string? zooCfg, Task serving)
{
    static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(20);

    // ZooKeeper logs every probe of its election port.
    static readonly TimeSpan _probeInterval = TimeSpan.FromMilliseconds(100);

    readonly Lock _running = new();

    TreeCopy Copy => warm.Copy ?? throw new RefusedException(
        $"This server has no current copy of ZooKeeper's data: it is {FollowStatus.Line(observer.Status, null)}. "
        + "Keep ZooKeeper running until 'zab migrate follow' prints \"following\".");

    LogCoverage Coverage => new(
        observer.Ensemble ?? throw new RefusedException(
            "ZooKeeper's voters are not known, because release 3.4 does not send them. Restart 'zab migrate follow' with --zoo-cfg."),
        Wiring.Ensemble(server.Settings), server.Settings.ServerId);

    /// <summary>Handles one command. Closing the connection cancels a cut-over that has not been stored yet.</summary>
    public void Run(ControlChannel channel)
    {
        var request = channel.Receive<CutOverRequest>();
        try
        {
            if (!_running.TryEnter(2 * _probeInterval)) throw new RefusedException("Another 'zab migrate cut-over' is running for this server.");
            Store(Prepare(request, channel), channel);
            serving.GetAwaiter().GetResult();
            channel.Send(new CutOverReply(ReplyKind.Success, $"Server {server.Settings.ServerId} serves clients."));
        }
        catch (Exception e) when (e is RefusedException or ZooKeeperDataException)
        {
            channel.Send(new CutOverReply(ReplyKind.Refusal, $"{e.Message} Nothing was changed."));
        }
        finally
        {
            if (_running.IsHeldByCurrentThread) _running.Exit();
        }
    }

    static void Say(ControlChannel channel, string text) => channel.Send(new CutOverReply(ReplyKind.Progress, text));

    /// <summary>Reports what can be fixed while ZooKeeper still runs. Returns the request with its default source.</summary>
    CutOverRequest Prepare(CutOverRequest request, ControlChannel channel)
    {
        var (copy, coverage) = (Copy, Coverage);
        if (request.AssumedStopped.Except(coverage.Old.Voters.Select(voter => voter.Id)).ToArray() is [var unknown, ..])
            throw new RefusedException($"--assume-stopped {unknown} names none of ZooKeeper's voters: {string.Join(", ", coverage.Old.Voters)}.");
        if (request.Sources is [] && zooCfg is not null)
        {
            try
            {
                request = request with { Sources = SourceOptions.Resolve([zooCfg], []).Sources };
            }
            catch (RefusedException e)
            {
                Say(channel, $"warning: {e.Message}");
            }
        }
        if (observer.Status is not { Leader: not null } status) return request;

        Say(channel, $"Server {server.Settings.ServerId} is {FollowStatus.Line(status, copy)}.");
        foreach (var log in request.Sources.SelectMany(source => ZooKeeperReader.ListFiles(source).Logs.TakeLast(1)))
            ZooKeeperDataException.Guard(log.Path, log.Open).Dispose();
        if (coverage.Shortfall([.. request.Sources.Select(source => source.ReadId()).OfType<long>()]) is { } shortfall) Say(channel, $"warning: {shortfall}");
        if (copy.DigestsAgree == false) Say(channel, "warning: the copy does not match ZooKeeper's digest. Restart 'zab migrate follow' for a new one.");
        foreach (var voter in voters.FindUnseenAsync(coverage.Old, CancellationToken.None).GetAwaiter().GetResult().ExceptBy(request.AssumedStopped, voter => voter.Id))
            Say(channel, $"warning: ZooKeeper's {voter} is down or behind a firewall. If it is stopped, add --assume-stopped {voter.Id}, or its logs will not count.");
        if (request.Waits) Say(channel, "Stop all ZooKeeper servers now, if every new server has printed this line. Ctrl-C cancels the cut-over.");
        return request;
    }

    void Store(CutOverRequest request, ControlChannel channel)
    {
        // ZooKeeper may have been started again while the operator decided, so an answer is followed by all checks.
        for (var accepted = ""; ;)
        {
            var stopped = AwaitStop(request, channel);
            warm.FlushAsync(CancellationToken.None).GetAwaiter().GetResult();
            var copy = Copy;
            var plan = CutOverPlan.Of(copy, ReadTails(request, copy, accepted == "" ? channel : null), Coverage, stopped);
            if (string.Join('\n', plan.Risks) is not "" and var risks && risks != accepted)
            {
                channel.Send(new CutOverReply(ReplyKind.Question, risks));
                accepted = channel.Receive<bool>() ? risks : throw new RefusedException("The cut-over was not confirmed.");
            }
            else if (warm.CompleteAsync(plan, CancellationToken.None).GetAwaiter().GetResult())
            {
                var summary = $"ZooKeeper has stopped. Its leader sent the transactions up to zxid {Zxid.Text(plan.Committed.LastZxid)}"
                    + (plan.Taken is { } taken ? $", and the logs of {taken.History.Source.Name} have {taken.Records.Count} more." : ".");
                Console.WriteLine(string.Join(' ', [summary, .. plan.Risks]));
                Say(channel, summary);
                Say(channel, "This server is cut over, and waits until a majority of the new servers is.");
                return;
            }
        }
    }

    static List<LogTail> ReadTails(CutOverRequest request, TreeCopy copy, ControlChannel? warnings)
    {
        var tails = new List<LogTail>();
        foreach (var source in request.Sources)
        {
            try
            {
                tails.Add(LogTail.Read(source, copy, CancellationToken.None));
            }
            catch (ZooKeeperDataException e)
            {
                if (warnings is not null) Say(warnings, $"warning: the logs of {source.Name} cannot be used. {e.Message}");
            }
        }
        return tails;
    }

    /// <summary>Returns the ids of the stopped voters, once ZooKeeper cannot commit and this server's ports are free.</summary>
    long[] AwaitStop(CutOverRequest request, ControlChannel channel)
    {
        for (var (told, pause) = ("", TimeSpan.Zero); !channel.WaitForClose(pause);)
        {
            var leader = observer.Status.Leader;
            var (stopped, objection) = leader is null
                ? voters.CheckAsync(Coverage.Old, request.AssumedStopped, CancellationToken.None).GetAwaiter().GetResult()
                : ([], $"ZooKeeper can still commit: {ZooKeeperVoter.Text(leader)} leads it.");
            if (objection is not null && !request.Waits) throw new RefusedException($"{objection} Stop all ZooKeeper servers first, or use --wait.");
            objection ??= TakenPort();
            if (objection is null) return stopped;
            if (!request.Waits) throw new RefusedException(objection);
            if (objection != told) Say(channel, $"waiting: {told = objection}");
            pause = leader is null ? _probeInterval : _pollInterval;
        }
        throw new OperationCanceledException();
    }

    string? TakenPort()
    {
        try
        {
            ServerSystem.RefuseTakenPorts(server, server.Config);
            return null;
        }
        catch (RefusedException e)
        {
            return e.Message;
        }
    }
}
