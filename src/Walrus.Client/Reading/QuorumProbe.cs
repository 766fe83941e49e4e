using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Metadata;

namespace Walrus.Client.Reading;

/// <summary>
/// Checks, before the first byte of a read, that the responding nodes hold enough shards to rebuild the blob. Otherwise a read could start
/// its response and then be unable to finish it. The probe runs while the first slivers are being fetched. It starts with just enough
/// nodes, chosen by blob id, and queries all nodes as soon as one is slow.
/// </summary>
internal sealed class QuorumProbe(StorageNodeClients clients, NodeReputation reputation, BlobReaderOptions options, TimeProvider time)
{
    /// <summary>Completes when nodes with at least k1 shards have responded.</summary>
    /// <exception cref="BlobUnavailableException">Too few nodes responded.</exception>
    public async Task RequireEnoughAsync(VerifiedBlobMetadata metadata, CommitteeSnapshot committee, CancellationToken cancellationToken)
    {
        using Deadline limit = new(options.RollCallLimit, time, reputation.Answers);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
        ConcurrentQueue<StorageNodeException> failures = [];
        int needed = metadata.Parameters.PrimarySymbols, weight = 0;
        FirstWave<CommitteeMember> wave = new(() => needed - weight, static member => member.Weight, options.RollCallPatience, time);
        var responses = QuorumRequests.AskAsync(
            InOrder(metadata, committee), (member, token) => WeighAsync(member, metadata, failures, token), wave, stop.Token);
        await foreach ((_, int shards) in responses.ConfigureAwait(false))
        {
            cancellationToken.ThrowIfCancellationRequested();
            weight += shards;
            if (weight >= needed)
                return;
        }

        string what = $"nodes with {weight} of {committee.Parameters.Shards} shards respond, {needed} are needed";
        throw new BlobUnavailableException(metadata.BlobId, what, failures);
    }

    /// <summary>Rotates the nodes by blob id to spread the load. Nodes that failed recently come last.</summary>
    private IEnumerable<CommitteeMember> InOrder(VerifiedBlobMetadata metadata, CommitteeSnapshot committee)
    {
        int first = metadata.BlobId.RotationOffset(committee.Members.Length);
        return committee.Members.Skip(first).Concat(committee.Members.Take(first)).OrderBy(reputation.IsSuspect);
    }

    /// <summary>Returns the node's weight if it responds, and otherwise zero.</summary>
    private async Task<int> WeighAsync(
        CommitteeMember member, VerifiedBlobMetadata metadata, ConcurrentQueue<StorageNodeException> failures,
        CancellationToken cancellationToken)
    {
        try
        {
            if (clients.For(member) is var client && client.FindInProcess() is null)
                await client.GetMetadataStatusAsync(metadata.BlobId, cancellationToken).ConfigureAwait(false);
            return member.Weight;
        }
        catch (StorageNodeException exception)
        {
            failures.Enqueue(exception);
            return 0;
        }
        catch (Exception) when (cancellationToken.IsCancellationRequested)
        {
            // The request timed out or is no longer needed. Any exception after the cancellation counts as no response.
            return 0;
        }
    }
}
