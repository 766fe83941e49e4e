using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;

namespace Walrus.Dashboard.Explorer;

/// <summary>Describes commands in words, with the sender as the subject.</summary>
internal static class CommandWords
{
    /// <summary>Describes a command. A command without a specific description is shown by its type name.</summary>
    public static Phrase Describe(Command command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return OfStorage(command) ?? OfBlob(command) ?? OfPool(command) ?? OfStake(command)
            ?? OfNode(command) ?? OfEpoch(command) ?? OfGovernance(command)
                ?? OfPayment(command) ?? $"{Names.Spaced(command.GetType().Name)}";
    }

    /// <summary>Summarizes a transaction in one line: its sender, its main command, and the number of other commands.</summary>
    internal static Phrase Summarize(Transaction transaction, Command? main = null)
    {
        if (transaction.Commands.IsEmpty)
            return $"{transaction.Sender} sends an empty transaction";

        // A transaction that stores a blob starts by buying storage, but its main command is the registration.
        main ??= transaction.Commands.FirstOrDefault(static command => command is RegisterBlob or RegisterPooledBlob)
            ?? transaction.Commands[0];
        int more = transaction.Commands.Count(static command => !command.IsSalt()) - 1;
        string others = more > 0 ? $" (+{Words.Count(more, "command")})" : "";
        return $"{transaction.Sender} {Describe(main)}{others}";
    }

    private static Phrase? OfStorage(Command command) => command switch
    {
        ReserveSpace c => $"buys {Words.Bytes(c.Size)} of storage for {Words.Count(c.EpochsAhead, "epoch")}",
        ReserveSpaceFor c => $"buys {Words.Bytes(c.Size)} of storage from epoch {c.Start} until epoch {c.End}",
        SplitByEpoch c => $"splits storage {c.Reservation} at epoch {c.At}",
        SplitBySize c => $"splits storage {c.Reservation} into {Words.Bytes(c.Kept)} and the rest",
        Fuse c => $"merges storage {c.First} and {c.Second}",
        FuseAmount c => $"merges storage {c.First} and {c.Second} by size",
        FusePeriods c => $"merges storage {c.First} and {c.Second} by period",
        DestroyReservation c => $"destroys storage {c.Reservation}",
        AddSubsidy c => $"adds {Words.Wal(c.Amount)} to the rewards of the next {Words.Count(c.Epochs, "epoch")}",
        AddPerEpochSubsidies c => $"adds to the rewards of the next {Words.Count(c.Amounts.Length, "epoch")}",
        FundSubsidyPool c => $"funds the subsidy pool with {Words.Wal(c.Amount)}",
        ProcessSubsidies => $"pays out subsidies",
        SetSubsidyRates => $"sets the subsidy rates",
        _ => null,
    };

    private static Phrase? OfBlob(Command command) => command switch
    {
        RegisterBlob { EncodingType: (byte)EncodingType.Compact or (byte)EncodingType.Balanced } c =>
            $"registers {(c.Deletable ? "deletable " : "")}{((EncodingType)c.EncodingType).ToName()} blob {c.BlobId} "
            + $"of {Words.Bytes(c.Size)}",
        RegisterBlob c => $"registers {(c.Deletable ? "deletable " : "")}blob {c.BlobId} of {Words.Bytes(c.Size)}",
        CertifyBlob c => $"certifies blob object {c.Blob}",
        ExtendBlob c => $"extends blob object {c.Blob} by {Words.Count(c.Epochs, "epoch")}",
        ExtendBlobWithReservation c => $"extends blob object {c.Blob} with storage {c.Reservation}",
        DeleteBlob c => $"deletes blob object {c.Blob}",
        BurnBlob c => $"burns blob object {c.Blob}",
        InvalidateBlobId => $"proves that a blob is invalid",
        ShareBlob c => $"shares blob object {c.Blob}",
        FundSharedBlob c => $"funds shared blob {c.SharedBlob} with {Words.Wal(c.Amount)}",
        RenewSharedBlob c => $"renews shared blob {c.SharedBlob} from its funds",
        RenewBlob c => $"renews blob {c.Blob} by {Words.Count(c.Epochs, "epoch")}",
        ExtendSharedBlob c => $"extends shared blob {c.SharedBlob} by {Words.Count(c.Epochs, "epoch")}",
        AddAttributes c => $"adds {Words.Count(c.Attributes.Pairs.Length, "attribute")} to blob object {c.Blob}",
        ReplaceAttributes c => $"replaces the attributes of blob object {c.Blob}",
        TakeAttributes c => $"removes the attributes of blob object {c.Blob}",
        SetAttribute c => $"sets attribute “{c.Key}” of blob object {c.Blob}",
        RemoveAttribute c => $"removes attribute “{c.Key}” of blob object {c.Blob}",
        RemoveAttributeIfPresent c => $"removes attribute “{c.Key}” of blob object {c.Blob} if present",
        _ => null,
    };

    private static Phrase? OfPool(Command command) => command switch
    {
        CreatePool c => $"creates a storage pool of {Words.Bytes(c.Capacity)} for {Words.Count(c.Epochs, "epoch")}",
        CreatePoolWithReservation c => $"creates a storage pool from storage {c.Reservation}",
        ExtendPool c => $"extends pool {c.Pool} by {Words.Count(c.Epochs, "epoch")}",
        IncreasePool c => $"adds {Words.Bytes(c.Bytes)} to pool {c.Pool}",
        IncreasePoolWithReservation c => $"adds storage {c.Reservation} to pool {c.Pool}",
        DecreasePool c => $"shrinks pool {c.Pool} by {Words.Bytes(c.Bytes)}",
        DecreasePoolByPercent c => $"shrinks pool {c.Pool} by {c.Percent}% of its free space",
        DestroyPool c => $"destroys pool {c.Pool}",
        CreateBucket c => $"opens pool {c.Pool} as a bucket",
        RegisterPooledBlob c => $"registers blob {c.BlobId} of {Words.Bytes(c.Size)} in pool {c.Pool}",
        CertifyPooledBlob c => $"certifies blob {c.BlobId} in pool {c.Pool}",
        DeletePooledBlob c => $"deletes blob {c.BlobId} from pool {c.Pool}",
        BurnExpiredPooledBlob c => $"removes blob {c.BlobId} from expired pool {c.Pool}",
        PooledAttributeCommand c => $"changes attributes of blob {c.BlobId} in pool {c.Pool}",
        _ => null,
    };

    private static Phrase? OfStake(Command command) => command switch
    {
        StakeWal c => $"stakes {Words.Wal(c.Amount)} with {c.Node}",
        RequestWithdrawal c => $"requests the withdrawal of stake {c.Stake}",
        WithdrawStake c => $"withdraws stake {c.Stake} with its rewards",
        SplitStake c => $"splits {Words.Wal(c.Amount)} off stake {c.Stake}",
        JoinStake c => $"merges stake {c.First} and {c.Second}",
        SetCommissionRate c => $"sets the commission of {c.Node} to {Words.BasisPoints(c.BasisPoints)}",
        CollectCommission c => $"collects the commission of {c.Node}",
        AddCommission c => $"adds {Words.Wal(c.Amount)} to the commission of {c.Node}",
        VoteForSlashing c => $"votes as {c.Voter} to slash {c.Candidate}",
        ExecuteSlashing c => $"slashes {c.Candidate}",
        CleanUpSlashing c => $"removes old votes against {c.Candidate}",
        _ => null,
    };

    private static Phrase? OfNode(Command command) => command switch
    {
        RegisterNode c => $"registers storage node “{c.Profile.Name}”",
        ChangeNodeProfile c => $"changes the profile of {c.Node}",
        SetNodeVotes c => $"sets the price and capacity votes of {c.Node}",
        SetNextBlsKey c => $"announces a new key of {c.Node}",
        SetCommissionReceiver c => $"sets the commission receiver of {c.Node} to {c.Receiver.ToString()}",
        SetGovernanceAuthority c => $"delegates the votes of {c.Node} to {c.Authority.ToString()}",
        RetireNode c => $"retires {c.Node}",
        TryJoinActiveSet c => $"makes {c.Node} a candidate again",
        AnnounceDenyList c => $"announces a new deny list of {c.Node}",
        CertifyDenyList c => $"puts the deny list of {c.Node} into effect",
        DeleteDeniedBlob => $"deletes a denied blob",
        AttestEventBlob c => $"attests for {c.Node} that blob {c.BlobId} holds events of the ledger",
        _ => null,
    };

    private static Phrase? OfEpoch(Command command) => command switch
    {
        VotingEnd => $"ends voting and selects the next committee",
        InitiateEpochChange => $"starts the next epoch",
        EpochSyncDone c => $"confirms its shards for epoch {c.Epoch}",
        ForceSyncDone => $"ends an overdue shard transfer",
        UpdatePrices => $"updates the prices",
        RevealNonce c => $"reveals its nonce for round {c.Round + 1} of the storage challenge",
        OpenChallenge c => $"opens round {c.Round + 1} of the storage challenge",
        CommitAnswers c => $"answers the storage challenge for {Words.Count(c.Commitments.Length, "shard")}",
        DeclareRepair c => $"declares a repair for epoch {c.Epoch}",
        DisputeAnswers c => $"disputes the answers of {Words.Count(c.Shards.Length, "shard")}",
        _ => null,
    };

    private static Phrase? OfGovernance(Command command) => command switch
    {
        ProposeChange c => $"proposes as {c.Node}: {Rules.Describe(c.Change)}",
        VoteOnChange c => $"votes as {c.Node} {Side(c.Support)} proposal {c.Proposal}",
        VoteWithStake c => $"votes with stake {c.Position} {Side(c.Support)} proposal {c.Proposal}",
        VoteUpgrade c => $"votes as {c.Node} for upgrade {Words.Ends(c.Digest.ToString())}",
        AuthorizeUpgrade c => $"authorizes upgrade {Words.Ends(c.Digest.ToString())}",
        CommitUpgrade c => $"commits upgrade {Words.Ends(c.Digest.ToString())}",
        MigrateUpgrade => $"migrates the state to the new version",
        EmergencyUpgrade c => $"authorizes upgrade {Words.Ends(c.Digest.ToString())} without votes",
        CleanUpUpgrade c when c.IsSalt() => $"adds random bytes, which tell this transaction from an equal one",
        CleanUpUpgrade c => $"removes votes for upgrade {Words.Ends(c.Digest.ToString())}",
        BurnCapability c => $"burns capability {c.Capability}",
        UpdateProtocolVersion c => $"announces a new protocol version as {c.Node}",
        _ => null,
    };

    private static Phrase? OfPayment(Command command) => command switch
    {
        TransferWal c => $"sends {Words.Wal(c.Amount)} to {c.Recipient}",
        TransferObject c => $"transfers object {c.Object} to {c.Recipient}",
        BurnWal c => $"burns {Words.Wal(c.Amount)}",
        DepositForReads c => $"deposits {Words.Wal(c.Amount)} for reads at gateway {c.Gateway}",
        SettleReads c => $"settles the reads of {Words.Count(c.Vouchers.Length, "reader")}",
        CloseReadChannel c => $"closes its read channel at gateway {c.Gateway}",
        WithdrawReadBalance c => $"withdraws its deposit at gateway {c.Gateway}",
        _ => null,
    };

    private static string Side(bool support) => support ? "for" : "against";
}
