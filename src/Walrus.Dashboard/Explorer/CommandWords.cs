using Walrus.Dashboard.Views;
using Walrus.Ledger.Commands;

namespace Walrus.Dashboard.Explorer;

/// <summary>Describes commands in words, with the sender as the subject.</summary>
public static class CommandWords
{
    /// <summary>One command. A kind that has no words of its own goes by its name.</summary>
    public static Phrase Describe(Command command)
    {
        ArgumentNullException.ThrowIfNull(command);
        return OfStorage(command) ?? OfBlob(command) ?? OfPool(command) ?? OfStake(command) ?? OfNode(command) ?? OfEpoch(command) ?? OfGovernance(command)
            ?? OfPayment(command) ?? $"{Names.Spaced(command.GetType().Name)}";
    }

    private static Phrase? OfStorage(Command command) => command switch
    {
        ReserveSpace c => $"buys {Words.Bytes(c.Size)} of storage for {Words.Count(c.EpochsAhead, "epoch")}",
        ReserveSpaceFor c => $"buys {Words.Bytes(c.Size)} of storage from epoch {c.Start} until {c.End} begins",
        SplitByEpoch c => $"cuts storage {c.Reservation} in two at epoch {c.At}",
        SplitBySize c => $"cuts storage {c.Reservation} in two: {Words.Bytes(c.Kept)} and the rest",
        Fuse c => $"joins storage {c.First} and {c.Second}",
        FuseAmount c => $"joins storage {c.First} and {c.Second} of the same time",
        FusePeriods c => $"joins storage {c.First} and {c.Second} of the same size",
        DestroyReservation c => $"gives up storage {c.Reservation}",
        AddSubsidy c => $"adds {Words.Wal(c.Amount)} to the rewards of the next {Words.Count(c.Epochs, "epoch")}",
        AddPerEpochSubsidies c => $"adds to the rewards of the next {Words.Count(c.Amounts.Length, "epoch")}",
        FundSubsidyPool c => $"gives {Words.Wal(c.Amount)} to the subsidy pool",
        ProcessSubsidies => $"pays what the subsidy pool owes",
        SetSubsidyRates => $"sets what the subsidy pool pays",
        _ => null,
    };

    private static Phrase? OfBlob(Command command) => command switch
    {
        RegisterBlob c => $"registers blob {c.BlobId} of {Words.Bytes(c.Size)}{(c.Deletable ? ", which may be deleted" : "")}",
        CertifyBlob c => $"shows that the nodes hold blob object {c.Blob}",
        ExtendBlob c => $"keeps blob object {c.Blob} for {Words.Count(c.Epochs, "epoch")} more",
        ExtendBlobWithReservation c => $"keeps blob object {c.Blob} longer with storage {c.Reservation}",
        DeleteBlob c => $"deletes blob object {c.Blob}",
        BurnBlob c => $"gives up blob object {c.Blob}",
        InvalidateBlobId => $"shows that a blob was encoded wrongly",
        ShareBlob c => $"makes blob object {c.Blob} public",
        FundSharedBlob c => $"gives {Words.Wal(c.Amount)} to keep shared blob {c.SharedBlob}",
        ExtendSharedBlob c => $"keeps shared blob {c.SharedBlob} for {Words.Count(c.Epochs, "epoch")} more",
        AddAttributes c => $"adds {Words.Count(c.Attributes.Pairs.Length, "attribute")} to blob object {c.Blob}",
        ReplaceAttributes c => $"replaces the attributes of blob object {c.Blob}",
        TakeAttributes c => $"removes the attributes of blob object {c.Blob}",
        SetAttribute c => $"sets attribute “{c.Key}” of blob object {c.Blob}",
        RemoveAttribute c => $"removes attribute “{c.Key}” of blob object {c.Blob}",
        RemoveAttributeIfPresent c => $"removes attribute “{c.Key}” of blob object {c.Blob}, if it is there",
        _ => null,
    };

    private static Phrase? OfPool(Command command) => command switch
    {
        CreatePool c => $"makes a storage pool of {Words.Bytes(c.Capacity)} for {Words.Count(c.Epochs, "epoch")}",
        CreatePoolWithReservation c => $"makes a storage pool of storage {c.Reservation}",
        ExtendPool c => $"keeps pool {c.Pool} for {Words.Count(c.Epochs, "epoch")} more",
        IncreasePool c => $"adds {Words.Bytes(c.Bytes)} to pool {c.Pool}",
        IncreasePoolWithReservation c => $"adds storage {c.Reservation} to pool {c.Pool}",
        DecreasePool c => $"takes {Words.Bytes(c.Bytes)} out of pool {c.Pool}",
        DecreasePoolByPercent c => $"takes {c.Percent} % of the free space out of pool {c.Pool}",
        DestroyPool c => $"dissolves pool {c.Pool}",
        CreateBucket c => $"opens pool {c.Pool} as a bucket",
        RegisterPooledBlob c => $"registers blob {c.BlobId} of {Words.Bytes(c.Size)} in pool {c.Pool}",
        CertifyPooledBlob c => $"shows that the nodes hold blob {c.BlobId} of pool {c.Pool}",
        DeletePooledBlob c => $"deletes blob {c.BlobId} from pool {c.Pool}",
        BurnExpiredPooledBlob c => $"removes blob {c.BlobId} from pool {c.Pool}, which has ended",
        PooledAttributeCommand c => $"changes attributes of blob {c.BlobId} in pool {c.Pool}",
        _ => null,
    };

    private static Phrase? OfStake(Command command) => command switch
    {
        StakeWal c => $"stakes {Words.Wal(c.Amount)} with {c.Node}",
        RequestWithdrawal c => $"asks for stake {c.Stake} back",
        WithdrawStake c => $"takes stake {c.Stake} out with its rewards",
        SplitStake c => $"cuts {Words.Wal(c.Amount)} off stake {c.Stake}",
        JoinStake c => $"joins stake {c.First} and {c.Second}",
        SetCommissionRate c => $"sets the commission of {c.Node} to {Words.BasisPoints(c.BasisPoints)}",
        CollectCommission c => $"collects the commission of {c.Node}",
        AddCommission c => $"gives the operator of {c.Node} {Words.Wal(c.Amount)}",
        VoteForSlashing c => $"votes as {c.Voter} to burn the commission of {c.Candidate}",
        ExecuteSlashing c => $"burns the commission of {c.Candidate}",
        CleanUpSlashing c => $"removes old votes against {c.Candidate}",
        _ => null,
    };

    private static Phrase? OfNode(Command command) => command switch
    {
        RegisterNode c => $"registers storage node “{c.Profile.Name}”",
        ChangeNodeProfile c => $"changes the profile of {c.Node}",
        SetNodeVotes c => $"sets the price and capacity votes of {c.Node}",
        SetNextBlsKey c => $"announces a new key of {c.Node}",
        SetCommissionReceiver c => $"passes the commission of {c.Node} on to {c.Receiver.ToString()}",
        SetGovernanceAuthority c => $"passes the votes of {c.Node} on to {c.Authority.ToString()}",
        RetireNode c => $"retires {c.Node}",
        TryJoinActiveSet c => $"makes {c.Node} a candidate again",
        AnnounceDenyList c => $"announces a new deny list of {c.Node}",
        CertifyDenyList c => $"puts the deny list of {c.Node} into effect",
        DeleteDeniedBlob => $"has a denied blob deleted",
        AttestEventBlob c => $"attests for {c.Node} that blob {c.BlobId} holds events of the ledger",
        _ => null,
    };

    private static Phrase? OfEpoch(Command command) => command switch
    {
        VotingEnd => $"ends voting, which chooses the next committee",
        InitiateEpochChange => $"begins the next epoch",
        EpochSyncDone c => $"confirms that it holds its shards of epoch {c.Epoch}",
        ForceSyncDone => $"ends the move of shards, which took too long",
        UpdatePrices => $"has the prices computed from the votes",
        RevealNonce c => $"reveals its nonce for round {c.Round + 1} of the storage challenge",
        OpenChallenge c => $"opens round {c.Round + 1} of the storage challenge",
        CommitAnswers c => $"commits to its answers for {Words.Count(c.Commitments.Length, "shard")}",
        DisputeAnswers c => $"disputes the answers of {Words.Count(c.Shards.Length, "shard")}",
        _ => null,
    };

    private static Phrase? OfGovernance(Command command) => command switch
    {
        ProposeChange c => $"proposes as {c.Node}: {Rules.Describe(c.Change)}",
        VoteOnChange c => $"votes as {c.Node} {Side(c.Support)} proposal {c.Proposal}",
        VoteWithStake c => $"votes with stake {c.Position} {Side(c.Support)} proposal {c.Proposal}",
        VoteUpgrade c => $"votes as {c.Node} for code {Words.Ends(c.Digest.ToString())}",
        AuthorizeUpgrade c => $"accepts code {Words.Ends(c.Digest.ToString())}",
        CommitUpgrade c => $"records code {Words.Ends(c.Digest.ToString())} as published",
        MigrateUpgrade => $"moves the state to the version of the new code",
        EmergencyUpgrade c => $"accepts code {Words.Ends(c.Digest.ToString())} without votes",
        CleanUpUpgrade c => $"removes votes for code {Words.Ends(c.Digest.ToString())}",
        BurnCapability c => $"destroys capability {c.Capability} for good",
        UpdateProtocolVersion c => $"announces as {c.Node} a new protocol version",
        _ => null,
    };

    private static Phrase? OfPayment(Command command) => command switch
    {
        TransferWal c => $"sends {Words.Wal(c.Amount)} to {c.Recipient}",
        TransferObject c => $"gives object {c.Object} to {c.Recipient}",
        BurnWal c => $"destroys {Words.Wal(c.Amount)}",
        DepositForReads c => $"deposits {Words.Wal(c.Amount)} for reads at gateway {c.Gateway}",
        SettleReads c => $"settles the reads of {Words.Count(c.Vouchers.Length, "reader")}",
        CloseReadChannel c => $"asks for its deposit at gateway {c.Gateway} back",
        WithdrawReadBalance c => $"takes back its deposit at gateway {c.Gateway}",
        _ => null,
    };

    private static string Side(bool support) => support ? "for" : "against";
}
