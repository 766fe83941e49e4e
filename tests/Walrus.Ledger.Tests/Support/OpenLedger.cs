using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Support;

/// <summary>Helpers for the tests of releases and of the open network rules.</summary>
internal static class OpenLedger
{
    public const ulong Wal = 1_000_000_000;

    public static readonly GovernedChange Opening = new GovernedChange.Activate(Feature.OpenNetwork);

    public static TestLedger Found(int nodes = 4, ushort shards = 100) => new(Make.Genesis(nodes, shards).With(Feature.OpenNetwork));

    public static void State(this TestLedger ledger, string release, params int[] nodes)
    {
        foreach (int node in nodes)
            ledger.Ok(ledger.NodeAccounts[node], ledger.Statement(ledger.NodeId(node), release));
    }

    /// <summary>Registers a node that the developer's account owns, and stakes WAL with it.</summary>
    public static ObjectId Join(this TestLedger ledger, ulong key, ulong stake)
    {
        ObjectId node = ledger.RegisterNode(ledger.Developer, key);
        ledger.Stake(ledger.Developer, node, stake);
        return node;
    }

    public static void Attest(this TestLedger ledger, params int[] nodes)
    {
        foreach (int node in nodes)
            ledger.Ok(ledger.NodeAccounts[node], new EpochSyncDone(ledger.NodeId(node), ledger.Machine.Epoch));
    }

    /// <summary>Advances to the committee selection, and forces the sync to end if too few nodes have attested.</summary>
    public static void Select(this TestLedger ledger)
    {
        ledger.NowMs += ledger.Machine.Genesis.EpochDurationMs;
        if (ledger.Machine.SyncTimeoutMs is not null)
            ledger.Ok(ledger.Treasury, new ForceSyncDone());
        ledger.NowMs += ledger.Machine.Genesis.EpochDurationMs;
        ledger.Ok(ledger.Treasury, new VotingEnd());
    }

    public static IEnumerable<EventBody> ChangeEpoch(this TestLedger ledger)
    {
        IEnumerable<LedgerEvent> events = ledger.Ok(ledger.Treasury, new InitiateEpochChange()).Events;
        Assert.Empty(LedgerInvariants.Check(ledger.Machine));
        return events.Select(static item => item.Body);
    }

    /// <summary>Runs epochs in which only these nodes attest.</summary>
    public static void RunEpochs(this TestLedger ledger, int count, params int[] attesting)
    {
        for (int i = 0; i < count; i++)
        {
            ledger.Attest(attesting);
            ledger.Select();
            ledger.ChangeEpoch();
        }
    }

    public static int ShardsOf(this TestLedger ledger, ObjectId node) => ledger.Machine.CurrentCommittee.Find(node)?.Weight ?? 0;

    public static LedgerMachine Replay(this TestLedger ledger)
    {
        LedgerMachine replica = Make.Machine(ledger.Machine.Genesis);
        foreach (Block block in ledger.Blocks)
            replica.Apply(BcsFormat.FromBytes<Block>(BcsFormat.ToBytes(block)));
        return replica;
    }
}
