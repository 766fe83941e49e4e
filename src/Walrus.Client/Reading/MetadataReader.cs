using System.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;

namespace Walrus.Client.Reading;

/// <summary>Reads a blob's metadata from any node that has it, and verifies it against the blob id.</summary>
internal sealed class MetadataReader(StorageNodeClients clients, NodeReputation reputation, TimeProvider time)
{
    /// <exception cref="BlobUnavailableException">No node returned valid metadata.</exception>
    public async Task<VerifiedBlobMetadata> ReadAsync(BlobId blob, CommitteeSnapshot committee, CancellationToken cancellationToken)
    {
        HedgedRequests<VerifiedBlobMetadata> gathering =
            new(needed: 1, parallel: 1, reputation.SlowAfter(bytes: 0), time, discard: static _ => { });
        IEnumerable<Func<CancellationToken, Task<VerifiedBlobMetadata>>> candidates = InOrder(blob, committee)
            .Select(
                node => (Func<CancellationToken, Task<VerifiedBlobMetadata>>)(token => ReadAsync(blob, node, committee.Parameters, token)));
        IReadOnlyList<VerifiedBlobMetadata>? answers = await gathering.RunAsync(candidates, cancellationToken).ConfigureAwait(false);
        return answers?[0] ?? throw new BlobUnavailableException(blob, "no node returned its metadata", gathering.Failures);
    }

    /// <summary>Rotates the nodes by blob id to spread the load. Nodes that failed recently and former members come last.</summary>
    private IEnumerable<CommitteeMember> InOrder(BlobId blob, CommitteeSnapshot committee)
    {
        int first = blob.RotationOffset(committee.Members.Length);
        IEnumerable<CommitteeMember> members = committee.Members.Skip(first).Concat(committee.Members.Take(first));
        if (committee.Fallback is { } fallback)
            members = members.Concat(fallback.Members.Where(member => committee.IndexOf(member.NodeId) is null));
        return members.OrderBy(reputation.IsSuspect).UnionBy(committee.FormerMembers, static member => member.NodeId);
    }

    private async Task<VerifiedBlobMetadata> ReadAsync(
        BlobId blob, CommitteeMember node, RedStuffParameters parameters, CancellationToken cancellationToken)
    {
        using NodeReputation.Watch watch = reputation.Begin(node, bytes: 0);
        try
        {
            StorageNodeClient client = clients.For(node);
            IMemoryOwner<byte>? lent =
                client.FindInProcess() is { } own ? await own.TryLendMetadataAsync(blob, cancellationToken).ConfigureAwait(false) : null;
            using IMemoryOwner<byte> body = lent ?? await client.GetMetadataAsync(blob, cancellationToken).ConfigureAwait(false);
            VerifiedBlobMetadata metadata = Verify(blob, node, body.Memory.Span, parameters);
            watch.Succeeded();
            return metadata;
        }
        catch (StorageNodeException exception)
        {
            reputation.Failed(node, blob, pair: null, axis: null, exception);
            throw;
        }
    }

    private static VerifiedBlobMetadata Verify(BlobId blob, CommitteeMember node, ReadOnlySpan<byte> body, RedStuffParameters parameters)
    {
        try
        {
            // The id in the response proves nothing. The metadata must hash to the requested id.
            return VerifiedBlobMetadata.Verify(blob, BcsFormat.FromBytes<BlobMetadataWithId>(body).Metadata, parameters);
        }
        catch (ProtocolException exception)
        {
            throw new InvalidNodeAnswerException(node.Url, $"The metadata of blob {blob} is invalid: {exception.Message}", exception);
        }
    }
}
