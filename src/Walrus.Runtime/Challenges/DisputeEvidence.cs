using Walrus.Client.Auditing;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Bcs;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Core.Recovery;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Challenges;

/// <summary>Collects the evidence for a dispute, which consists of both nodes' challenge values and the disputed node's proofs.</summary>
internal sealed class DisputeEvidence(LedgerReplica replica, CommitteeDirectory committees, StorageNodeClients clients)
{
    /// <summary>
    /// Fetches the values that the two nodes disagree about. Returns null if the disputing node's answers now match the disputed answers,
    /// or if the disputing node provides no values.
    /// </summary>
    /// <param name="answers">The answers that the nodes revealed.</param>
    /// <param name="by">The disputing node.</param>
    public async Task<TranscriptDispute?> GatherAsync(
        ChallengeQuestion question, IReadOnlyDictionary<ShardIndex, ShardAnswers> answers,
        ObjectId by, ShardAnswers disputed, CancellationToken cancellation)
    {
        CommitteeSnapshot committee = committees.Current;
        CommitteeMember accuser = committee.Members.Single(member => member.NodeId == by), holder = committee.HolderOf(disputed.Shard);
        ShardIndex? differing = accuser.Shards
            .Where(own => answers.TryGetValue(own, out ShardAnswers? shown) && shown[disputed.Shard] != disputed[own])
            .Select(static own => (ShardIndex?)own).FirstOrDefault();
        if (differing is not { } own || await FindValuesAsync(accuser, own, disputed.Shard, question, cancellation) is not { } ownValues)
            return null;
        byte[]? values = await FindValuesAsync(holder, disputed.Shard, own, question, cancellation);
        BlobId[] excused = replica.Read(
            machine => question.Blobs.Select(static blob => blob.Id).Where(blob => machine.FindBlob(blob)?.Invalid is not null).ToArray());
        List<TranscriptSymbol> symbols = [];
        if (values is not null)
        {
            PairComparison comparison = new(question, own, disputed.Shard, excused.Contains);
            foreach (ChallengedCell cell in comparison.FindDifferences(ownValues, values))
            {
                if (await FindSymbolAsync(holder, disputed.Shard, cell, question, cancellation) is { } symbol)
                    symbols.Add(symbol);
            }
        }

        return new TranscriptDispute(
            disputed.Shard, own, values is null ? default(ReadOnlyMemory<byte>?) : values, ownValues, [.. excused], [.. symbols]);
    }

    private async Task<byte[]?> FindValuesAsync(
        CommitteeMember holder, ShardIndex shard, ShardIndex other, ChallengeQuestion question, CancellationToken cancellationToken)
    {
        try
        {
            return await clients.For(holder).GetChallengeValuesAsync(
                committees.Current.Epoch, shard, other, question.ValuesLength, cancellationToken);
        }
        catch (StorageNodeException)
        {
            // The transcript then records that the node did not answer.
            return null;
        }
    }

    private async Task<TranscriptSymbol?> FindSymbolAsync(
        CommitteeMember holder, ShardIndex prover, ChallengedCell cell, ChallengeQuestion question, CancellationToken cancellationToken)
    {
        try
        {
            StorageNodeClient client = clients.For(holder);
            SymbolFilter.Cells filter = new([cell.SymbolIn(question.Parameters)], cell.AxisOf(prover));
            using PooledBytes symbols = await client.GetRecoverySymbolsAsync(cell.Blob.Id, filter, cell.Blob.SymbolSize, cancellationToken);
            using PooledBytes metadata = await client.GetMetadataAsync(cell.Blob.Id, cancellationToken);
            BcsReader reader = new(symbols.Memory.Span);
            return reader.Vector<GeneralRecoverySymbol>() is [{ } symbol, ..]
                ? new TranscriptSymbol(cell.Blob.Id, BcsFormat.ToBytes(symbol), metadata.Memory[Bytes32.Length..].ToArray())
                : null;
        }
        catch (Exception ex) when (ex is StorageNodeException or BcsException)
        {
            // Treat a malformed symbol like a missing one, because it proves nothing.
            return null;
        }
    }
}
