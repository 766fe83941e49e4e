using System.Collections.Immutable;
using Walrus.Client.Auditing;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;

namespace Walrus.Runtime.Challenges;

/// <summary>Assembles the part of one round's transcript that concerns column blobs.</summary>
internal sealed class CompactEvidence(
    Bytes32 seed, ImmutableArray<TranscriptBlob> blobs, CommitteeSnapshot committee, StorageNodeClients clients)
{
    private readonly CompactQuestion _question = new(committee.Parameters, seed, [.. blobs.Select(static blob => blob.Id)]);
    private readonly Dictionary<BlobId, VerifiedBlobMetadata> _metadata = [];
    private readonly HashSet<(ObjectId Node, BlobId Blob)> _requested = [];
    private readonly HashSet<ObjectId> _unreachable = [];

    public async Task<CompactTranscript> GatherAsync(
        IEnumerable<ShardAnswers> answers, IReadOnlyList<DisputedAnswers> disputes, CancellationToken cancellationToken)
    {
        List<CompactTranscriptAnswers> listed = [];
        SortedSet<BlobId> wrongBlobs = [];
        foreach (ShardAnswers shown in answers)
        {
            if (shown.Compact is not { } answer)
                continue;
            ObjectId[] accusers = [.. disputes.Where(dispute => dispute.Shards.Contains(shown.Shard)).Select(dispute => dispute.Node)];
            ImmutableArray<ReadOnlyMemory<byte>> symbols = [];
            if (accusers.Length > 0)
            {
                symbols = [.. answer.Symbols.Select(BcsFormat.ToBytes)];
                if (await FindWrongBlobAsync(shown.Shard, answer, accusers, cancellationToken) is { } wrong)
                    wrongBlobs.Add(wrong);
            }

            listed.Add(new CompactTranscriptAnswers(shown.Shard, shown.Answers, answer.Hash, symbols));
        }

        return new CompactTranscript(blobs, [.. listed], [.. wrongBlobs.Select(blob => BcsFormat.ToBytes(_metadata[blob].Metadata))]);
    }

    // Fetch the metadata from the disputing members. A member can dispute a blob's symbols only if it has the metadata.
    private async Task<BlobId?> FindWrongBlobAsync(
        ShardIndex shard, CompactAnswer answer, ObjectId[] accusers, CancellationToken cancellationToken)
    {
        foreach (SymbolPick pick in _question.PicksOf(shard).Where(pick => !answer.Symbols[pick.Index].IsAbsent))
        {
            foreach (CommitteeMember member in committee.Members.Where(member => accusers.Contains(member.NodeId)))
                await FetchMetadataAsync(member, pick.Blob, cancellationToken);
            if (_metadata.GetValueOrDefault(pick.Blob) is { } known && !new ColumnRoots(known).Proves(pick, answer.Symbols[pick.Index]))
                return pick.Blob;
        }

        return null;
    }

    private async Task FetchMetadataAsync(CommitteeMember member, BlobId blob, CancellationToken cancellationToken)
    {
        if (_metadata.ContainsKey(blob) || _unreachable.Contains(member.NodeId) || !_requested.Add((member.NodeId, blob)))
            return;
        try
        {
            using PooledBytes bytes = await clients.For(member).GetMetadataAsync(blob, cancellationToken);
            BlobMetadata metadata = BcsFormat.FromBytes<BlobMetadataWithId>(bytes.Memory.Span).Metadata;
            _metadata[blob] = VerifiedBlobMetadata.Verify(blob, metadata, committee.Parameters);
        }
        catch (NodeUnreachableException)
        {
            _unreachable.Add(member.NodeId);
        }
        catch (Exception ex) when (ex is StorageNodeException or ProtocolException)
        {
            // Another member may provide the metadata. Otherwise, the transcript does not show that this symbol is wrong.
        }
    }
}
