using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Grains.Epochs;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>A problem with a blob. Unless the blob is lost, it can still be read.</summary>
internal sealed record BlobTrouble(bool IsLost, string Reason);

/// <summary>A single audit that checks whether the ledger and the nodes still have the blobs.</summary>
internal sealed class ContentAudit(
    BlobAccount account, BlobNetwork network, LockTerms terms, ReadingCommittees committees, StorageNodeClients nodes)
{
    // A node that has failed once is not queried again, because each request would wait for the same timeout.
    private readonly ConcurrentDictionary<ObjectId, bool> _unreachable = [];

    /// <summary>Checks a blob against the ledger and the nodes. Returns the problem, or null if there is none.</summary>
    public async Task<BlobTrouble?> CheckAsync(BlobLocation blob, CancellationToken cancellationToken)
    {
        // Catch up with the ledger, because another gateway may have just stored the blob.
        if (!account.Holds(blob.Object))
            await account.CatchUpAsync(cancellationToken);
        if (network.IsBlocked(blob.Blob))
            return new BlobTrouble(IsLost: true, "the blob is blocked");
        if (!account.IsCertified(blob.Blob))
            return new BlobTrouble(IsLost: true, "the ledger does not have the blob, or it has expired");
        return await QueryNodesAsync(blob.Blob, cancellationToken) ?? CheckLifetime(blob.Object);
    }

    private BlobTrouble? CheckLifetime(ObjectId id) => account.Find(id) switch
    {
        _ when !account.Holds(id) => new BlobTrouble(IsLost: false, "the S3 account does not own the blob, so it cannot extend it"),
        { End: var end } blob when end <= account.Epoch.Plus(blob.Deletable ? account.MaxEpochs / 4 : terms.Margin / 2) =>
            new BlobTrouble(IsLost: false, $"the blob was not extended, and ends in epoch {end}"),
        _ => null,
    };

    private async Task<BlobTrouble?> QueryNodesAsync(BlobId blob, CancellationToken cancellationToken)
    {
        CommitteeSnapshot committee = committees.For(blob);
        bool?[] answers = await Task.WhenAll(committee.Members.Select(member => HoldsAsync(committee, member, blob, cancellationToken)));
        (int held, int unknown, int shards) = (WeightOf(true), WeightOf(null), committee.Parameters.Shards);

        // A compact blob needs about a quorum just to be read, so every missing shard puts it at risk.
        bool isCompact = account.IsCompact(blob);
        if (isCompact ? held == shards : ShardWeights.IsQuorum(held, shards))
            return null;

        string reason = $"only {held} of {shards} shards have the blob{(unknown > 0 ? $", and {unknown} do not respond" : "")}";
        int needed = isCompact ? committee.Parameters.SecondarySymbols : committee.Parameters.PrimarySymbols;
        return new BlobTrouble(IsLost: held + unknown < needed, reason);

        int WeightOf(bool? answer) => committee.Members.Where((_, index) => answers[index] == answer).Sum(static member => member.Weight);
    }

    /// <summary>
    /// Checks one sliver, because a node stores and deletes its slivers of a blob together. Returns null if the node does not respond.
    /// </summary>
    private async Task<bool?> HoldsAsync(
        CommitteeSnapshot committee, CommitteeMember member, BlobId blob, CancellationToken cancellationToken)
    {
        if (_unreachable.ContainsKey(member.NodeId))
            return null;

        try
        {
            SliverPairIndex pair = committee.PairsOf(member, blob).First();
            return await nodes.For(member).GetSliverStatusAsync(blob, pair, Axis.Primary, cancellationToken) == StoredStatus.Stored;
        }
        catch (StorageNodeException failure)
        {
            if (failure is NodeUnreachableException)
                _unreachable[member.NodeId] = true;
            return null;
        }
    }
}
