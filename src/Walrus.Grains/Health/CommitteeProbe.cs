using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Grains.Consensus;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger;
using Walrus.Ledger.Committees;

namespace Walrus.Grains.Health;

/// <summary>The result of asking a storage node for its health.</summary>
/// <param name="Node">The node.</param>
/// <param name="Health">Its report; null if there is none.</param>
/// <param name="Failure">Why there is none.</param>
/// <param name="IsReachable">Whether it answered at all. A node that refuses to report may still serve its slivers.</param>
internal sealed record ProbeResult(StorageNode Node, NodeHealth? Health, string? Failure, bool IsReachable)
{
    // A sole orderer does not wait for anyone.
    private const ulong UsualLagOfFollower = 100;

    /// <summary>The node's <see cref="NodeHandicaps"/>. It may not know that it is far behind the block that the prober had.</summary>
    public string[] ListProblems(LedgerMachine machine, ulong height)
    {
        ulong usual = machine.OrdersByCommittee ? CommitteeContact.UsualLag : UsualLagOfFollower;
        bool lags = height > usual && Health?.LatestCheckpointSequenceNumber < height - usual;
        string[] reported = Health?.Problems ?? [];
        return lags ? [.. reported.Union([NodeHandicaps.CatchingUp])] : reported;
    }
}

/// <summary>Asks storage nodes for their health over HTTP, at the address and with the keys that the ledger has for them.</summary>
internal sealed class CommitteeProbe(LedgerReplica replica, StorageNodeClients clients, ConsensusParts parts, NetworkClock clock)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public async Task<ProbeResult[]> AskAsync(Func<LedgerMachine, IEnumerable<ObjectId>> choose, CancellationToken cancellationToken)
    {
        StorageNode[] nodes = replica.Read(machine => choose(machine).Select(id => machine.FindNode(id)!).ToArray());
        using CancellationTokenSource limit = new(Timeout, clock.Underlying);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        ProbeResult[] results = await Task.WhenAll(nodes.Select(node => AskAsync(node, either.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        return results;
    }

    public async Task<ProbeResult> AskAsync(StorageNode node)
    {
        using CancellationTokenSource limit = new(Timeout, clock.Underlying);
        return await AskAsync(node, limit.Token);
    }

    private async Task<ProbeResult> AskAsync(StorageNode node, CancellationToken cancellationToken)
    {
        try
        {
            Uri url = parts.Peers.UrlOf(node.Name, node.Url);
            NodeHealth health = await clients.For(url, node.NetworkKey).GetHealthAsync(detailed: false, cancellationToken);
            return HasKeyOf(node, health)
                ? new ProbeResult(node, health, Failure: null, IsReachable: true)
                : new ProbeResult(node, Health: null, "another node responds at its URL", IsReachable: false);
        }
        // The ledger takes any text as a URL, and anything may listen there.
        catch (Exception failure)
        {
            string why = cancellationToken.IsCancellationRequested
                ? $"silent for {Timeout.TotalSeconds:0} s"
                : failure.Message.Replace($"{node.Url}/: ", "", StringComparison.Ordinal);
            return new ProbeResult(node, Health: null, why.TrimEnd('.'), IsReachable: failure is StorageNodeRefusedException);
        }
    }

    /// <summary>A committee that was chosen before a key was announced still has the old one.</summary>
    private bool HasKeyOf(StorageNode node, NodeHealth health) => replica.Read(machine =>
        new[] { node.BlsKey, node.NextBlsKey, machine.CurrentCommittee.Find(node.Id)?.Key, machine.PreviousCommittee?.Find(node.Id)?.Key }
            .Any(key => key is not null && health.PublicKey.Span.SequenceEqual(key.Bytes.Span)));
}
