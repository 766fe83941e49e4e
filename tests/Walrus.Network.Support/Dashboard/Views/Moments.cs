using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Watching;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Support.Dashboard.Views;

/// <summary>Creates network snapshots from a test ledger with a manual clock.</summary>
internal static class Moments
{
    /// <summary>Takes a snapshot of the ledger's current state, with the given nodes marked as down.</summary>
    public static NetworkMoment Take(this TestLedger ledger, params int[] away)
    {
        HashSet<ObjectId> silent = [.. away.Select(ledger.IdOf)];
        return new NetworkMoment
        {
            Now = DateTimeOffset.FromUnixTimeMilliseconds((long)ledger.NowMs),
            Ledger = LedgerFacts.Of(ledger.Machine),
            History = Tell(ledger.Machine),
            Nodes = ledger.Machine.CurrentCommittee.Members.ToImmutableDictionary(
                static member => member.Node, member => new NodeSign(Answers: !silent.Contains(member.Node))),
        };
    }

    /// <summary>Builds the history from the events that the ledger retains.</summary>
    private static EpochHistory Tell(LedgerMachine machine)
    {
        HistoryWriter writer = new();
        foreach (LedgerEvent item in machine.Events(machine.FirstRetainedEvent, int.MaxValue))
            writer.Take(item, ended: null);
        return writer.ToHistory(isWhole: true);
    }

    /// <summary>Returns the id of the node with this index.</summary>
    public static ObjectId IdOf(this TestLedger ledger, int node) =>
        ledger.Machine.Nodes().Single((StorageNode item) => item.Name == $"node-{node}").Id;
}
