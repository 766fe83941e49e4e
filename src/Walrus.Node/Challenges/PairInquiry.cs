using System.Buffers;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Core.Recovery;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Challenges;

/// <summary>
/// Determines which of two shards with different answers is correct. It requests the other shard's values, and a proof for each value that
/// differs.
/// </summary>
internal sealed class PairInquiry(LocalNode node, LedgerReplica replica, StorageNodeClients clients, NodeHealer healer)
{
    /// <summary>
    /// Returns the verdict, or null if the other node is unavailable. A local sliver that is proven wrong is deleted and recovered.
    /// </summary>
    /// <param name="own">The node's answers to the round.</param>
    /// <param name="mine">The answers of this node's shard.</param>
    /// <param name="theirs">The answers of the other shard.</param>
    /// <param name="holder">The member that holds the other shard.</param>
    public async Task<PairVerdict?> JudgeAsync(RoundAnswers own, ShardAnswers mine, ShardAnswers theirs, CommitteeMember holder)
    {
        PairComparison comparison = new(own.Question, mine.Shard, theirs.Shard, IsExcused);
        try
        {
            StorageNodeClient client = clients.For(holder);
            byte[] values =
                await client.GetChallengeValuesAsync(Epoch, theirs.Shard, mine.Shard, own.Question.ValuesLength, CancellationToken.None);
            if (!comparison.AreCommitted(theirs[mine.Shard], values))
                return PairVerdict.Dispute;
            if (await own.Values.FindAsync(mine.Shard, theirs.Shard, CancellationToken.None) is not { } ownValues)
                return PairVerdict.Agreement;
            IReadOnlyList<ChallengedCell> differences = comparison.FindDifferences(ownValues, values);
            foreach (ChallengedCell cell in differences)
            {
                if (!await IsProvenAsync(client, cell, theirs.Shard, values, own.Question.Parameters))
                    return PairVerdict.Dispute;
            }

            foreach (ChallengedCell cell in differences)
                await DropAsync(new SliverKey(cell.Blob.Id, mine.Shard, cell.AxisOf(mine.Shard)));
            return differences.Count == 0 ? PairVerdict.Agreement : PairVerdict.OwnSliverWrong;
        }
        catch (NodeUnreachableException)
        {
            return null;
        }
        catch (StorageNodeRefusedException ex) when (ex.HttpStatus == 503)
        {
            return null;
        }
        catch (StorageNodeException)
        {
            // The node responded, but its response is invalid.
            return PairVerdict.Dispute;
        }
    }

    private Epoch Epoch => replica.Read(static machine => machine.Epoch);

    private bool IsExcused(BlobId blob) => replica.Read(machine => machine.FindBlob(blob)?.Invalid is not null);

    private async Task<bool> IsProvenAsync(
        StorageNodeClient client, ChallengedCell cell, ShardIndex prover, byte[] values, RedStuffParameters parameters)
    {
        SymbolFilter.Cells filter = new([cell.SymbolIn(parameters)], cell.AxisOf(prover));
        using PooledBytes bytes = await client.GetRecoverySymbolsAsync(cell.Blob.Id, filter, cell.Blob.SymbolSize, CancellationToken.None);
        try
        {
            VerifiedBlobMetadata metadata = await ReadMetadataAsync(client, cell.Blob.Id, parameters);
            BcsReader reader = new(bytes.Memory.Span);
            return reader.Vector<GeneralRecoverySymbol>().Any(symbol => cell.IsProven(prover, cell.In(values), symbol, metadata));
        }
        catch (ProtocolException)
        {
            return false;
        }
    }

    private async Task<VerifiedBlobMetadata> ReadMetadataAsync(StorageNodeClient client, BlobId blob, RedStuffParameters parameters)
    {
        using IMemoryOwner<byte>? held = await node.Store.ReadMetadataAsync(blob);
        if (held is not null)
            return VerifiedBlobMetadata.Verify(blob, BcsFormat.FromBytes<BlobMetadata>(held.Memory.Span), parameters);
        using PooledBytes theirs = await client.GetMetadataAsync(blob, CancellationToken.None);
        return VerifiedBlobMetadata.Verify(blob, BcsFormat.FromBytes<BlobMetadata>(theirs.Memory.Span[Bytes32.Length..]), parameters);
    }

    /// <summary>
    /// Deletes a wrong sliver and queues its blob for recovery, which yields either the correct sliver or an inconsistency proof.
    /// </summary>
    private async Task DropAsync(SliverKey sliver)
    {
        await node.Store.DeleteSliverAsync(sliver);
        healer.Add(sliver.Blob);
    }
}
