using Walrus.Dashboard.Views;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Explorer;

/// <summary>Describes events in words.</summary>
public static class EventWords
{
    /// <summary>One event. A kind that has no words of its own goes by its name.</summary>
    public static Phrase Describe(EventBody body)
    {
        ArgumentNullException.ThrowIfNull(body);
        return OfBlob(body) ?? OfStorage(body) ?? OfPool(body) ?? OfStake(body) ?? OfNode(body) ?? OfEpoch(body) ?? OfChallenge(body) ?? OfGovernance(body)
            ?? OfPayment(body) ?? $"{Names.Spaced(body.GetType().Name)}";
    }

    private static Phrase? OfBlob(EventBody body) => body switch
    {
        BlobRegistered e => $"Blob {e.BlobId} of {Words.Bytes(e.Size)} is registered until epoch {e.EndEpoch} begins.",
        BlobCertified { IsExtension: true } e => $"Blob {e.BlobId} stays until epoch {e.EndEpoch} begins.",
        BlobCertified e => $"Blob {e.BlobId} is on the nodes, and stays until epoch {e.EndEpoch} begins.",
        BlobDeleted e => $"Blob {e.BlobId} is deleted.",
        InvalidBlobID e => $"Blob {e.BlobId} was encoded wrongly, and cannot be read.",
        BlobBurned e => $"Its owner gave up blob {e.BlobId}.",
        BlobAttributesChanged e => $"The attributes of blob {e.BlobId} changed.",
        BlobShared e => $"Blob {e.BlobId} is public: any account can pay for it.",
        SharedBlobFunded e => $"{e.Sender} gave {Words.Wal(e.Amount)} to keep shared blob {e.SharedObjectId}.",
        RegisterDenyListUpdate e => $"{e.NodeId} announced a new deny list.",
        DenyListUpdate e => $"The deny list of {e.NodeId} is in effect.",
        DenyListBlobDeleted e => $"Denied blob {e.BlobId} is deleted everywhere.",
        _ => null,
    };

    private static Phrase? OfStorage(EventBody body) => body switch
    {
        StorageReserved e => $"{Words.Bytes(e.Size)} of storage were bought for epochs {e.StartEpoch} to {e.EndEpoch.Value - 1}, for {Words.Wal(e.Cost)}.",
        StorageExtended e => $"{Words.Bytes(e.Size)} of storage were prolonged to epoch {e.EndEpoch.Value - 1}, for {Words.Wal(e.Cost)}.",
        StorageSplit e => $"Storage {e.ObjectId} was cut: {e.NewObjectId} is the other part.",
        StorageFused e => $"Storage {e.ConsumedObjectId} is part of {e.ObjectId} now.",
        StorageDestroyed e => $"Storage {e.ObjectId} was given up.",
        SubsidyAdded e => $"{e.Sender} added to the rewards of {Words.Count(e.Amounts.Length, "epoch")}.",
        SubsidyPoolFunded e => $"{e.Sender} gave {Words.Wal(e.Amount)} to the subsidy pool.",
        SubsidiesProcessed e => $"The subsidy pool paid {Words.Wal(e.FixedPaid + e.UsagePaid)}.",
        SubsidyRatesSet => $"The subsidy pool has new rates.",
        _ => null,
    };

    private static Phrase? OfPool(EventBody body) => body switch
    {
        StoragePoolCreated e => $"Storage pool {e.StoragePoolId} of {Words.Bytes(e.ReservedEncodedCapacityBytes)} is there until epoch {e.EndEpoch} begins.",
        StoragePoolExtended e => $"Storage pool {e.StoragePoolId} stays until epoch {e.NewEndEpoch} begins.",
        StoragePoolResized e => $"Storage pool {e.StoragePoolId} has {Words.Bytes(e.CapacityBytes)} now.",
        StoragePoolDestroyed e => $"Storage pool {e.StoragePoolId} was dissolved.",
        BlobBucketCreated e => $"Storage pool {e.StoragePoolId} is open as bucket {e.BucketId}.",
        PooledBlobRegistered e => $"Blob {e.BlobId} of {Words.Bytes(e.UnencodedSize)} is registered in pool {e.StoragePoolId}.",
        PooledBlobCertified e => $"Blob {e.BlobId} of pool {e.StoragePoolId} is on the nodes.",
        PooledBlobDeleted e => $"Blob {e.BlobId} is deleted from pool {e.StoragePoolId}.",
        PooledBlobBurned e => $"Blob {e.BlobId} left pool {e.StoragePoolId}, which has ended.",
        _ => null,
    };

    private static Phrase? OfStake(EventBody body) => body switch
    {
        WalStaked e => $"{Words.Wal(e.Amount)} were staked with {e.Node}. They count from epoch {e.Activation} on.",
        WithdrawalRequested e => $"{Words.Wal(e.Principal)} leave {e.Node} when epoch {e.Leaves} begins.",
        StakeWithdrawn e => $"{Words.Wal(e.Payout)} were paid out by {e.Node}, for a stake of {Words.Wal(e.Principal)}.",
        StakeSplit e => $"{Words.Wal(e.Amount)} were cut off stake {e.ObjectId}.",
        StakeJoined e => $"Stake {e.ConsumedObjectId} is part of {e.ObjectId} now.",
        CommissionRateSet e => $"{e.Node} takes a commission of {Words.BasisPoints(e.BasisPoints)} from epoch {e.From} on.",
        CommissionCollected e => $"{e.Recipient} collected {Words.Wal(e.Amount)} of commission from {e.Node}.",
        CommissionAdded e => $"{e.Sender} gave the operator of {e.Node} {Words.Wal(e.Amount)}.",
        SlashingVoted e => $"{e.Voter} voted to burn the commission of {e.Candidate}.",
        CommissionSlashed e => $"{Words.Wal(e.Burned)} of commission of {e.Candidate} were burned.",
        SlashingCleanedUp e => $"Old votes against {e.Candidate} were removed.",
        _ => null,
    };

    private static Phrase? OfNode(EventBody body) => body switch
    {
        NodeRegistered e => $"{e.Node} registered as a storage node.",
        NodeProfileChanged e => $"{e.Node} changed its profile.",
        NodeVotesSet e => $"{e.Node} votes for {Words.Wal(e.Votes.StoragePrice)} per MiB and epoch, and offers {Words.Bytes(e.Votes.NodeCapacity)}.",
        NextBlsKeySet e => $"{e.Node} announced a new key.",
        CommissionReceiverSet e => $"The commission of {e.Node} goes to {e.Receiver.ToString()}.",
        GovernanceAuthoritySet e => $"{e.Authority.ToString()} votes for {e.Node}.",
        NodeRetired e => $"{e.Node} takes no more stake.",
        ActiveSetUpdated { Stake: 0 } e => $"{e.Node} is no longer a candidate.",
        ActiveSetUpdated e => $"{e.Node} is a candidate with {Words.Wal(e.Stake)}.",
        _ => null,
    };

    private static Phrase? OfEpoch(EventBody body) => body switch
    {
        EpochParametersSelected e => $"The committee of epoch {e.NextEpoch} is chosen.",
        EpochChangeStart e => $"Epoch {e.Epoch} begins.",
        EpochChangeDone e => $"The shards of epoch {e.Epoch} are in place.",
        ShardsReceived { Shards.Length: 1 } e => $"Shard {e.Shards[0].Value} arrived at its node.",
        ShardsReceived e => $"Shards {Words.Ranges(e.Shards.Select(static shard => (int)shard.Value))} arrived at their node.",
        PricesUpdated e => $"Storing costs {Words.Wal(e.StoragePrice)} per MiB and epoch, writing {Words.Wal(e.WritePrice)} per MiB.",
        ReadPriceUpdated { ReadPrice: 0 } => $"Reading is free.",
        ReadPriceUpdated e => $"Reading costs {Words.Wal(e.ReadPrice)} per MiB.",
        EpochRewardsPaid e => $"Epoch {e.Epoch} earned {Words.Wal(e.Bucket)}: {Words.Count(e.Rewards.Length, "node")} were paid, {Words.Wal(e.Burned)} were burned.",
        EpochSyncOverdue e => $"The move of shards into epoch {e.Epoch} took too long{(e.Forced ? ", and was ended" : "")}.",
        _ => null,
    };

    private static Phrase? OfChallenge(EventBody body) => body switch
    {
        ChallengeNonceRevealed e => $"{e.Node} revealed its nonce.",
        ChallengeOpened e => $"Round {e.Round + 1} of the storage challenge asks for {Words.Count(e.Windows, "sample")} of {Words.Count((long)e.Eligible, "blob")}.",
        ChallengeAnswersCommitted e => $"{e.Node} committed to answers for {Words.Count(e.Shards.Length, "shard")}.",
        ChallengeDisputed e => $"{e.Node} disputes the answers of {Words.Count(e.Shards.Length, "shard")}; {Words.Count(e.Refuted.Length, "is", "are")} refuted by that.",
        ChallengeSettled e => $"{e.Members.Sum(static member => member.Proven)} shards were proven in the storage challenge of epoch {e.Epoch}.",
        _ => null,
    };

    private static Phrase? OfGovernance(EventBody body) => body switch
    {
        ChangeProposed e => $"{e.NodeId} proposed: {Rules.Describe(e.Change)}.",
        NodeVoted e => $"{e.NodeId} voted {Side(e.Support)} proposal {e.ProposalId}.",
        HolderVoted e => $"{Words.Wal(e.Principal)} of stake voted {Side(e.Support)} proposal {e.ProposalId}.",
        ChangeDecided { Effect: { } effect } e => $"Proposal {e.ProposalId} was adopted, and takes effect in epoch {effect}.",
        ChangeDecided e => $"Proposal {e.ProposalId} was not adopted.",
        ChangeExecuted e => $"In effect now: {Rules.Describe(e.Change)}.",
        ProtocolVersionUpdated e => $"Protocol version {(long)e.ProtocolVersion} begins with epoch {e.StartEpoch}.",
        ContractUpgradeProposed e => $"Code {Words.Ends(e.PackageDigest.ToString())} is voted on.",
        ContractUpgradeQuorumReached e => $"Code {Words.Ends(e.PackageDigest.ToString())} has a quorum.",
        UpgradeAuthorized e => $"Code {Words.Ends(e.PackageDigest.ToString())} is accepted as version {(long)e.Version}.",
        UpgradeCommitted e => $"Code {Words.Ends(e.PackageDigest.ToString())} is published as version {(long)e.Version}.",
        ContractUpgraded e => $"The ledger runs version {(long)e.Version} of its code.",
        CapabilityBurned e => $"Capability {e.CapabilityId} was destroyed for good.",
        _ => null,
    };

    private static Phrase? OfPayment(EventBody body) => body switch
    {
        WalTransferred e => $"{e.Sender} sent {Words.Wal(e.Amount)} to {e.Recipient}.",
        WalBurned e => $"{e.Holder} destroyed {Words.Wal(e.Amount)}.",
        ObjectTransferred e => $"{e.Sender} gave object {e.ObjectId} to {e.Recipient}.",
        ReadsDeposited e => $"{e.Reader} deposited {Words.Wal(e.Amount)} for reads at gateway {e.Gateway}.",
        VoucherSettled e => $"{Words.Wal(e.Cost)} were taken from read channel {e.ChannelId}.",
        ReadsPaid e => $"Gateway {e.Gateway} paid {Words.Wal(e.Total)} for reads.",
        ReadChannelClosing e => $"Read channel {e.ChannelId} closes; the rest can be taken out from epoch {e.WithdrawableFrom} on.",
        ReadChannelClosed e => $"Read channel {e.ChannelId} is closed: {Words.Wal(e.Amount)} went back.",
        _ => null,
    };

    private static string Side(bool support) => support ? "for" : "against";
}
