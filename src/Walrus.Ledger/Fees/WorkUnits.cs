using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.State;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Fees;

/// <summary>
/// Counts the work units of a transaction (fees 1). A unit is one journal byte, or about two microseconds on one core. Counting takes a few
/// lookups per command and does not execute the transaction.
/// </summary>
internal static class WorkUnits
{
    private const ulong Signature = 40;
    private const ulong AnyCommand = 40;
    private const ulong Pairing = 2000;
    private const ulong KeyWithProof = 3000;
    private const ulong PerSigner = 4;
    private const ulong PerPooledBlob = 8;
    private const ulong PerServingNode = 4;
    private const ulong PerRingEntry = 2;
    private const ulong RingEntriesPerUnit = 32;
    private const ulong AttributesPerUnit = 32;
    private const ulong AttributeBytesPerUnit = 64;
    private const int CoveredCopies = 8;
    private const ulong CopiesPerUnit = 8;
    private const ulong PerPooledCopy = 1;

    public static ulong Of(LedgerState state, Transaction transaction)
    {
        ulong units = BytesOf(transaction) + Signature;
        ulong anyCommand = AnyCommand + state.Rules.MaxEpochsAhead / RingEntriesPerUnit;
        ulong addedAttributes = 0;
        foreach (Command command in transaction.Commands)
        {
            units += anyCommand + OfChecks(state, command) + OfScans(state, transaction.Digest, command);
            addedAttributes += (ulong)(StateGrowth.AttributesOf(command)?.Pairs.Length ?? 0);
            if (FindCopiedAttributes(state, transaction.Digest, command) is not { } present)
                continue;
            units += ((ulong)present.Count + addedAttributes) / AttributesPerUnit;
            if (state.IsActive(Feature.BoundedAttributes))
                units += (ulong)present.Size / AttributeBytesPerUnit;
        }

        return units;
    }

    /// <summary>Returns the number of bytes that a transaction adds to the journal.</summary>
    public static ulong BytesOf(Transaction transaction) => (ulong)transaction.Bytes.Length + SignedTransaction.SignatureOverhead;

    /// <summary>
    /// Returns the work units for visiting all objects of a blob. A block visits them once if it changes the blob's entry in the
    /// availability map.
    /// </summary>
    public static ulong OfCopies(BlobInfo? blob) =>
        blob is null || blob.Objects.Count + blob.Pooled.Count <= CoveredCopies
            ? 0
            : (ulong)blob.Objects.Count / CopiesPerUnit + PerPooledCopy * (ulong)blob.Pooled.Count;

    /// <summary>Resolves an argument to a pool without checking its owner.</summary>
    public static StoragePool? FindPool(LedgerState state, TransactionDigest digest, PoolArgument argument)
    {
        LedgerObject? target = state.Objects.Find(argument.Target.Resolve(digest));
        if (argument.IsBucket)
            target = target is BlobBucket bucket ? state.Objects.Find(bucket.Pool) : null;
        return target as StoragePool;
    }

    private static ulong OfChecks(LedgerState state, Command command) => command switch
    {
        CertifyBlob or CertifyPooledBlob or InvalidateBlobId or CertifyDenyList or DeleteDeniedBlob or UpdateProtocolVersion =>
            Pairing + PerSigner * Members(state),
        RevealNonce => Pairing,
        RegisterNode or SetNextBlsKey => KeyWithProof,
        SettleReads reads => Signature * (ulong)reads.Vouchers.Length + PerServingNode * (ulong)reads.Served.Length,
        _ => 0,
    };

    private static ulong OfScans(LedgerState state, TransactionDigest digest, Command command) => command switch
    {
        ExtendPool extension => PerPooledBlob * (ulong)(FindPool(state, digest, extension.Pool)?.Blobs.Count ?? 0),
        AddSubsidy or AddPerEpochSubsidies or ProcessSubsidies => PerRingEntry * state.Rules.MaxEpochsAhead + Members(state),
        UpdatePrices or OpenChallenge => Members(state),
        SetNodeVotes when state.IsActive(Feature.ImmediateCapacity) => Members(state),
        ProposeChange => Members(state) * ProposalRules.MaxOpenPerNode,
        DisputeAnswers => Members(state) * (ulong)state.Rules.Shards / RingEntriesPerUnit,
        VoteOnChange vote => OfTally(state, vote.Proposal),
        VoteWithStake vote => OfTally(state, vote.Proposal),
        _ => 0,
    };

    /// <summary>
    /// Returns the work units for tallying a proposal. Only clock offset proposals cost any, because each vote triggers a recount.
    /// </summary>
    private static ulong OfTally(LedgerState state, ObjectId id) =>
        state.Markets.Proposals.Find(id) is { } proposal && ProposalRules.ClockOffsetOf(proposal) is not null
            ? (ulong)(proposal.HolderVotes.Count + proposal.NodeVotes.Count + state.Markets.Governance.Value.Electorate.Count)
            : 0;

    /// <summary>Returns the attributes that a command must copy to change one of them, or null for other commands.</summary>
    private static BlobAttributes? FindCopiedAttributes(LedgerState state, TransactionDigest digest, Command command)
    {
        return command switch
        {
            SetAttribute set => OfBlob(set.Blob),
            RemoveAttribute remove => OfBlob(remove.Blob),
            RemoveAttributeIfPresent remove => OfBlob(remove.Blob),
            PooledAttributeCommand pooled => OfPooled(FindPool(state, digest, PoolArgument.Pool(pooled.Pool)), pooled.BlobId),
            _ => null,
        };

        BlobAttributes OfBlob(ObjectArgument blob) =>
            (state.Objects.Find(blob.Resolve(digest)) as BlobObject)?.Attributes ?? BlobAttributes.Empty;

        static BlobAttributes OfPooled(StoragePool? pool, BlobId blob) =>
            pool?.Blobs.GetValueOrDefault(blob)?.Attributes ?? BlobAttributes.Empty;
    }

    private static ulong Members(LedgerState state) => (ulong)state.Epochs.Value.Current.Members.Count;
}
