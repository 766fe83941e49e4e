using Walrus.Client.Health;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Committees;
using Walrus.Runtime.Consensus;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Operations.Health;

/// <summary>The result of a health probe of a storage node.</summary>
/// <param name="Health">The node's report, or null if the probe failed.</param>
/// <param name="Failure">The reason why the probe failed.</param>
/// <param name="IsReachable">Whether the node responded at all. A node that refuses to report may still serve its slivers.</param>
internal sealed record ProbeResult(StorageNode Node, NodeHealth? Health, string? Failure, bool IsReachable)
{
    // Followers can lag further than members, because a sole orderer does not wait for them.
    private const ulong UsualLagOfFollower = 100;

    public Exception? Cause { get; init; }

    /// <summary>The problems that requests have revealed, and that the node does not report. <see cref="Health"/> includes them.</summary>
    public string[] Revealed { get; init; } = [];

    /// <summary>
    /// Returns the node's <see cref="NodeHandicaps"/>. This also checks the node's lag behind the prober's height, because the node may not
    /// know that it is far behind.
    /// </summary>
    public string[] ListProblems(LedgerMachine machine, ulong height)
    {
        ulong usual = machine.OrdersByCommittee ? CommitteeContact.UsualLag : UsualLagOfFollower;
        bool lags = height > usual && Health?.LatestCheckpointSequenceNumber < height - usual;
        string[] reported = Health?.Problems ?? [];
        return lags ? [.. reported.Union([Problems.CatchingUp.Name])] : reported;
    }

    /// <summary>Returns what the node can do. One that only refuses to report is assumed to work.</summary>
    public MemberState ToMember(LedgerMachine machine, ulong height) =>
        MemberState.Of(Node.Name, machine.CurrentCommittee.Find(Node.Id)?.Weight ?? 0, Health) with
        {
            Responds = IsReachable,
            Problems = ListProblems(machine, height),
        };
}

/// <summary>Probes the health of storage nodes over HTTP, using the addresses and keys that are recorded on the ledger.</summary>
internal sealed class CommitteeProbe(
    LedgerReplica replica, StorageNodeClients clients, ConsensusDependencies parts, NetworkClock clock, RequestEvidence evidence)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public async Task<ProbeResult[]> QueryAsync(Func<LedgerMachine, IEnumerable<ObjectId>> choose, CancellationToken cancellationToken)
    {
        StorageNode[] nodes = replica.Read(machine => choose(machine).Select(id => machine.FindNode(id)!).ToArray());
        using CancellationTokenSource limit = new(Timeout, clock.Underlying);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        ProbeResult[] results = await Task.WhenAll(nodes.Select(node => QueryAsync(node, either.Token)));
        cancellationToken.ThrowIfCancellationRequested();
        return results;
    }

    public async Task<ProbeResult> QueryAsync(StorageNode node)
    {
        using CancellationTokenSource limit = new(Timeout, clock.Underlying);
        return await QueryAsync(node, limit.Token);
    }

    public async Task<ProbeResult> QueryAsync(StorageNode node, CancellationToken cancellationToken)
    {
        try
        {
            Uri url = parts.Peers.UrlOf(node.Name, node.Url);
            StorageNodeClient client = clients.For(url, node.NetworkKey);
            NodeHealth health = await client.GetHealthAsync(detailed: false, cancellationToken);
            if (!HasKeyOf(node, health))
                return new ProbeResult(node, Health: null, "another node responds at its URL", IsReachable: false);
            int shards = replica.Read(static machine => machine.Genesis.Shards);
            string[] revealed = [.. (await evidence.CheckAsync(node.Id, client, shards, cancellationToken)).Except(health.Problems)];
            return new ProbeResult(node, health with { Problems = [.. health.Problems, .. revealed] }, Failure: null, IsReachable: true)
            {
                Revealed = revealed,
            };
        }
        // Catch all exceptions, because the ledger accepts any string as a URL and the server at that URL may not be a storage node.
        catch (Exception exception)
        {
            string why = cancellationToken.IsCancellationRequested
                ? $"silent for {Timeout.TotalSeconds:0} s"
                : exception.Message.Replace($"{node.Url}/: ", "", StringComparison.Ordinal);
            bool isReachable = exception is StorageNodeRefusedException;
            return new ProbeResult(node, Health: null, why.TrimEnd('.'), isReachable) { Cause = exception };
        }
    }

    /// <summary>
    /// Returns whether the report has one of the node's keys. A committee that was selected before a new key was announced still has the
    /// old key.
    /// </summary>
    private bool HasKeyOf(StorageNode node, NodeHealth health) => replica.Read(machine =>
        new[] { node.BlsKey, node.NextBlsKey, machine.CurrentCommittee.Find(node.Id)?.Key, machine.PreviousCommittee?.Find(node.Id)?.Key }
            .Any(key => key is not null && health.PublicKey.Span.SequenceEqual(key.Bytes.Span)));
}
