using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// Queries a committee for the status of a blob. It accepts a status that nodes with more than a third of the shards report, because at
/// least one of these nodes is honest.
/// </summary>
/// <param name="parameters">The network's encoding parameters.</param>
internal sealed class BlobStatusSurvey(StorageNodeClients nodes, RedStuffParameters parameters)
{
    /// <summary>Gets the blob's status, or null if too few nodes agree.</summary>
    public async Task<BlobStatus?> AskAsync(IEnumerable<LedgerMember> committee, BlobId blob, CancellationToken cancellation = default)
    {
        Dictionary<BlobStatus, int> votes = [];
        int answered = 0;
        var responses = QuorumRequests.AskAsync(committee, (member, stop) => AskAsync(member, blob, stop), wave: null, cancellation);
        await foreach ((LedgerMember member, BlobStatus? status) in responses.ConfigureAwait(false))
        {
            if (status is null)
                continue;
            answered += member.Shards.Length;
            votes[status] = votes.GetValueOrDefault(status) + member.Shards.Length;
            // Wait for a quorum of responses, so that nodes that lag behind the ledger are outvoted.
            if (answered >= parameters.Shards - parameters.MaxFaulty && Winner(votes) is not null)
                break;
        }

        cancellation.ThrowIfCancellationRequested();
        return Winner(votes);
    }

    private BlobStatus? Winner(Dictionary<BlobStatus, int> votes) =>
        votes.Where(vote => vote.Value > parameters.MaxFaulty).OrderByDescending(static vote => vote.Value)
            .Select(static vote => vote.Key).FirstOrDefault();

    private async Task<BlobStatus?> AskAsync(LedgerMember member, BlobId blob, CancellationToken cancellationToken)
    {
        try
        {
            StorageNodeClient node = nodes.For(member.Url, member.NetworkKey);
            return await node.GetBlobStatusAsync(blob, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception ex) when (ex is StorageNodeException or OperationCanceledException)
        {
            return null;
        }
    }
}
