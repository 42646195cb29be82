using Akka.Zab.Client;
using Akka.Zab.Protocol;
using Akka.Zab.Simulation.Checking;
using Akka.Zab.Simulation.Worlds;

namespace Akka.Zab.Simulation.RealClients;

/// <summary>What a <see cref="RealClient"/> can call.</summary>
internal enum CallKind
{
    Read,
    Write,
    Sync,

    /// <summary>A multi whose second operation fails.</summary>
    RefusedWrite,

    /// <summary>A write beyond <see cref="RealClient.MaxTransactionBytes"/>.</summary>
    OversizedWrite,

    /// <summary>A multi that creates a subtree, with operations that ZooKeeper does not have.</summary>
    CreateSubtree,

    /// <summary>Deletes the subtree of the preceding <see cref="CreateSubtree"/>.</summary>
    DeleteSubtree,
}

/// <summary>
/// An application of the real client. It opens one session after the other, and in each reads and writes a znode of its
/// own, under the checks of <see cref="CallOrder"/> and <see cref="WriteOutcomes"/>.
/// </summary>
internal sealed class RealClient
{
    /// <summary>The servers' limit for a transaction, in runs with oversized writes.</summary>
    public const int MaxTransactionBytes = 16 << 10;

    private const int ThinkMs = 300;

    private static readonly byte[] Oversized = new byte[MaxTransactionBytes + 1];

    private static readonly CallKind[][] Pipelines =
    [
        [CallKind.Read],
        [CallKind.Write],
        [CallKind.Write, CallKind.Read],
        [CallKind.Read, CallKind.Write],
        [CallKind.RefusedWrite, CallKind.Write],
        [CallKind.CreateSubtree, CallKind.DeleteSubtree],
        [CallKind.Sync, CallKind.Read, CallKind.Write],
        [CallKind.Write, CallKind.Read, CallKind.Write, CallKind.Read],
    ];

    private readonly World world;
    private readonly ZabClientOptions options;
    private OwnZnode znode;
    private string subtree = "";
    private bool isOn = true;

    public RealClient(World world, int id, ZabClientOptions options)
    {
        (this.world, this.options) = (world, options);
        Process = new ClientProcess(world);
        Host = new SessionHost(world, id, Process, options);
        znode = new OwnZnode($"/own{world.Clients.NextValue()}");
        Think();
    }

    public ClientProcess Process { get; }

    /// <summary>The current session.</summary>
    public SessionHost Host { get; private set; }

    public TimeSpan SessionTimeout => options.SessionTimeout;

    /// <summary>How many calls have not ended.</summary>
    public int Pending { get; private set; }

    /// <summary>Makes no further calls.</summary>
    public void Stop() => isOn = false;

    /// <summary>Makes calls without waiting between them.</summary>
    public void Call(params CallKind[] kinds)
    {
        if (isOn)
            Host.Call([.. kinds.Select(Make)]);
    }

    private void Think() => Process.After(world.Chance.Next(1_000, ThinkMs * 2_000), () =>
    {
        if (!isOn)
            return;
        if (Host.IsOver)
        {
            Host = new SessionHost(world, Host.Id, Process, options);
            znode = new OwnZnode($"/own{world.Clients.NextValue()}");
        }

        if (world.Chance.Next(10) == 0)
            Host.HoldLease();
        if (Pending < 8)
            Call(Pipelines[world.Chance.Next(Pipelines.Length)]);
        Think();
    });

    private ClientCall Make(CallKind kind) => kind switch
    {
        CallKind.Read => Read(znode),
        CallKind.Write => Write(znode),
        CallKind.Sync => Counted(new Sync("/"), static _ => { }),
        CallKind.RefusedWrite => Counted(new Multi([new Check("/", -1), new Delete("/missing")]), static _ => { }),
        CallKind.CreateSubtree => Counted(CreateSubtree(world.Clients.NextValue()), static _ => { }),
        CallKind.DeleteSubtree => Counted(new DeleteTree(subtree), static _ => { }),
        _ => Counted(new SetData("/oversized", Oversized), reply =>
        {
            if (reply is ErrorReply { Error: not (ZabError.ConnectionLoss or ZabError.SessionExpired) }
                && Host.Link?.Server.Serving is { Role: ServerRole.Following })
            {
                world.Coverage.Hit(RealClientGoals.RefusedForSize);
            }
        }),
    };

    private Multi CreateSubtree(long value)
    {
        subtree = $"/subtree{value}";
        return new Multi(
        [
            new CheckAbsent(subtree), new Create(subtree, null, Acl.Open), new RaiseSequence(subtree, 7),
            new SetAcl(subtree, Acl.Open),
            new Create($"{subtree}/", Values.Of(value), Acl.Open, CreateMode.PersistentSequential),
        ]);
    }

    private InlineCall Read(OwnZnode own)
    {
        var (place, link) = (own.LastValue, Host.Link);
        return Counted(new GetData(own.Path), reply =>
        {
            if (reply is not (DataReply or ErrorReply { Error: ZabError.NoNode }))
                return;
            if (link is not null && link != Host.Link)
                world.Coverage.Hit(RealClientGoals.RepeatsRead);
            Report(own.Order.Read(place, Values.In((reply as DataReply)?.Data)));
        });
    }

    private InlineCall Write(OwnZnode own)
    {
        var value = own.LastValue = world.Clients.NextValue();
        var data = Values.Of(value);
        return Counted(own.Exists ? new SetData(own.Path, data) : new Create(own.Path, data, Acl.Open), reply =>
        {
            own.Exists |= reply is CreatedReply or ErrorReply { Error: ZabError.NodeExists };
            if (reply is not ErrorReply)
                Report(own.Order.Written(value));
        });
    }

    private InlineCall Counted(Request request, Action<Reply> handle)
    {
        Pending++;
        var outcomes = Host.Outcomes;
        var call = new InlineCall(request, reply =>
        {
            Pending--;
            outcomes.Answered(request, reply);
            handle(reply);
        });
        // The call sends its own copy, by whose identity the outcomes are tracked.
        request = call.Request;
        outcomes.Called(request);
        return call;
    }

    private void Report(string? violation)
    {
        if (violation is not null)
            world.Fail($"CallOrder does not hold: session {Host.Session:x} of client {Host.Id}: {violation}");
    }

    /// <summary>The znode of one session; a late write of the previous session cannot change it.</summary>
    private sealed class OwnZnode(string path)
    {
        public string Path => path;

        public CallOrder Order { get; } = new();

        public bool Exists { get; set; }

        /// <summary>The value of the last write that was called.</summary>
        public long LastValue { get; set; }
    }
}
