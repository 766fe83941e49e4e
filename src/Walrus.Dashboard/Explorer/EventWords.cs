using Walrus.Core.Identifiers;
using Walrus.Dashboard.Views;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Explorer;

/// <summary>Describes events in words.</summary>
internal static class EventWords
{
    /// <summary>Describes an event. An event without a specific description is shown by its type name.</summary>
    public static Phrase Describe(EventBody body)
    {
        ArgumentNullException.ThrowIfNull(body);
        return OfBlob(body) ?? OfStorage(body) ?? OfPool(body) ?? OfStake(body) ?? OfNode(body)
            ?? OfEpoch(body) ?? OfChallenge(body) ?? OfGovernance(body)
                ?? OfPayment(body) ?? $"{Names.Spaced(body.GetType().Name)}";
    }

    private static Phrase? OfBlob(EventBody body) => body switch
    {
        BlobRegistered { EncodingType: (byte)EncodingType.Compact or (byte)EncodingType.Balanced } e =>
            $"{((EncodingType)e.EncodingType).ToTitle()} blob {e.BlobId} of {Words.Bytes(e.Size)} was registered until epoch {e.EndEpoch}.",
        BlobRegistered e => $"Blob {e.BlobId} of {Words.Bytes(e.Size)} was registered until epoch {e.EndEpoch}.",
        BlobCertified { IsExtension: true } e => $"Blob {e.BlobId} was extended until epoch {e.EndEpoch}.",
        BlobCertified e => $"Blob {e.BlobId} was certified until epoch {e.EndEpoch}.",
        BlobDeleted e => $"Blob {e.BlobId} was deleted.",
        InvalidBlobID e => $"Blob {e.BlobId} is invalid and cannot be read.",
        BlobBurned e => $"Blob {e.BlobId} was burned by its owner.",
        BlobAttributesChanged e => $"The attributes of blob {e.BlobId} changed.",
        BlobShared e => $"Blob {e.BlobId} was shared: any account can fund it.",
        SharedBlobFunded e => $"{e.Sender} funded shared blob {e.SharedObjectId} with {Words.Wal(e.Amount)}.",
        RegisterDenyListUpdate e => $"{e.NodeId} announced a new deny list.",
        DenyListUpdate e => $"The deny list of {e.NodeId} is in effect.",
        DenyListBlobDeleted e => $"Denied blob {e.BlobId} was deleted everywhere.",
        _ => null,
    };

    private static Phrase? OfStorage(EventBody body) => body switch
    {
        StorageReserved e =>
            $"{Words.Bytes(e.Size)} of storage was bought from epoch {e.StartEpoch} until epoch {e.EndEpoch}, for {Words.Wal(e.Cost)}.",
        StorageExtended e =>
            $"{Words.Bytes(e.Size)} of storage was extended until epoch {e.EndEpoch}, for {Words.Wal(e.Cost)}.",
        StorageSplit e => $"Storage {e.ObjectId} was split, creating {e.NewObjectId}.",
        StorageFused e => $"Storage {e.ConsumedObjectId} was merged into {e.ObjectId}.",
        StorageDestroyed e => $"Storage {e.ObjectId} was destroyed.",
        SubsidyAdded e => $"{e.Sender} added to the rewards of {Words.Count(e.Amounts.Length, "epoch")}.",
        SubsidyPoolFunded e => $"{e.Sender} funded the subsidy pool with {Words.Wal(e.Amount)}.",
        SubsidiesProcessed e => $"The subsidy pool paid {Words.Wal(e.FixedPaid + e.UsagePaid)}.",
        SubsidyRatesSet => $"The subsidy pool has new rates.",
        _ => null,
    };

    private static Phrase? OfPool(EventBody body) => body switch
    {
        StoragePoolCreated e =>
            $"Storage pool {e.StoragePoolId} of {Words.Bytes(e.ReservedEncodedCapacityBytes)} was created, "
            + $"until epoch {e.EndEpoch}.",
        StoragePoolExtended e => $"Storage pool {e.StoragePoolId} was extended until epoch {e.NewEndEpoch}.",
        StoragePoolResized e => $"Storage pool {e.StoragePoolId} was resized to {Words.Bytes(e.CapacityBytes)}.",
        StoragePoolDestroyed e => $"Storage pool {e.StoragePoolId} was destroyed.",
        BlobBucketCreated e => $"Storage pool {e.StoragePoolId} is open as bucket {e.BucketId}.",
        PooledBlobRegistered e => $"Blob {e.BlobId} of {Words.Bytes(e.UnencodedSize)} was registered in pool {e.StoragePoolId}.",
        PooledBlobCertified e => $"Blob {e.BlobId} was certified in pool {e.StoragePoolId}.",
        PooledBlobDeleted e => $"Blob {e.BlobId} was deleted from pool {e.StoragePoolId}.",
        PooledBlobBurned e => $"Blob {e.BlobId} was removed from expired pool {e.StoragePoolId}.",
        _ => null,
    };

    private static Phrase? OfStake(EventBody body) => body switch
    {
        WalStaked e => $"{Words.Wal(e.Amount)} was staked with {e.Node}, active from epoch {e.Activation}.",
        WithdrawalRequested e => $"{Words.Wal(e.Principal)} will be unstaked from {e.Node} in epoch {e.Leaves}.",
        StakeWithdrawn e => $"{Words.Wal(e.Payout)} was paid out by {e.Node}, for a stake of {Words.Wal(e.Principal)}.",
        StakeSplit e => $"{Words.Wal(e.Amount)} was split off stake {e.ObjectId}.",
        StakeJoined e => $"Stake {e.ConsumedObjectId} was merged into {e.ObjectId}.",
        CommissionRateSet e => $"{e.Node} charges {Words.BasisPoints(e.BasisPoints)} commission from epoch {e.From}.",
        CommissionCollected e => $"{e.Recipient} collected {Words.Wal(e.Amount)} of commission from {e.Node}.",
        CommissionAdded e => $"{e.Sender} added {Words.Wal(e.Amount)} to the commission of {e.Node}.",
        SlashingVoted e => $"{e.Voter} voted to slash {e.Candidate}.",
        CommissionSlashed e => $"{e.Candidate} was slashed by {Words.Wal(e.Burned)}.",
        SlashingCleanedUp e => $"Old votes against {e.Candidate} were removed.",
        _ => null,
    };

    private static Phrase? OfNode(EventBody body) => body switch
    {
        NodeRegistered e => $"{e.Node} registered as a storage node.",
        NodeProfileChanged e => $"{e.Node} changed its profile.",
        NodeVotesSet e =>
            $"{e.Node} voted for {Words.Price(e.Votes.StoragePrice)} per MiB per epoch, and offers {Words.Bytes(e.Votes.NodeCapacity)}.",
        NextBlsKeySet e => $"{e.Node} announced a new key.",
        CommissionReceiverSet e => $"The commission of {e.Node} goes to {e.Receiver.ToString()}.",
        GovernanceAuthoritySet e => $"{e.Authority.ToString()} votes for {e.Node}.",
        NodeRetired e => $"{e.Node} retired.",
        ActiveSetUpdated { Stake: 0 } e => $"{e.Node} is no longer a candidate.",
        ActiveSetUpdated e => $"{e.Node} is a candidate with {Words.Wal(e.Stake)}.",
        _ => null,
    };

    private static Phrase? OfEpoch(EventBody body) => body switch
    {
        EpochParametersSelected e => $"The committee of epoch {e.NextEpoch} was selected.",
        EpochChangeStart e => $"Epoch {e.Epoch} started.",
        EpochChangeDone e => $"The shards of epoch {e.Epoch} are in place.",
        ShardsReceived { Shards.Length: 1 } e => $"Shard {e.Shards[0].Value} is ready at its node.",
        ShardsReceived e => $"Shards {Words.Ranges(e.Shards.Select(static shard => (int)shard.Value))} are ready at their node.",
        PricesUpdated e => $"Storage costs {Words.Price(e.StoragePrice)} per MiB per epoch, writes {Words.Price(e.WritePrice)} per MiB.",
        ReadPriceUpdated { ReadPrice: 0 } => $"Reads are free.",
        ReadPriceUpdated e => $"Reads cost {Words.Price(e.ReadPrice)} per MiB.",
        EpochRewardsPaid e => $"Epoch {e.Epoch} earned {Words.Wal(e.Bucket)}, of which {Words.Wal(e.Burned)} was burned.",
        EpochSyncOverdue e => $"The shard transfer of epoch {e.Epoch} timed out{(e.Forced ? ", and was ended" : "")}.",
        _ => null,
    };

    private static Phrase? OfChallenge(EventBody body) => body switch
    {
        ChallengeNonceRevealed e => $"{e.Node} revealed its nonce.",
        ChallengeOpened e =>
            $"Round {e.Round + 1} of the storage challenge requested {Words.Count(e.Windows, "sample")} "
            + $"of {Words.Count((long)e.Eligible, "blob")}.",
        ChallengeAnswersCommitted e => $"{e.Node} answered for {Words.Count(e.Shards.Length, "shard")}.",
        ChallengeDisputed e => $"{e.Node} disputed the answers of {Words.Count(e.Shards.Length, "shard")}, refuting {e.Refuted.Length}.",
        ChallengeSettled e =>
            $"{e.Members.Sum(static member => member.Proven)} shards were proven in the storage challenge of epoch {e.Epoch}.",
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
        ContractUpgradeProposed e => $"Upgrade {Words.Ends(e.PackageDigest.ToString())} was proposed.",
        ContractUpgradeQuorumReached e => $"Upgrade {Words.Ends(e.PackageDigest.ToString())} reached a quorum.",
        UpgradeAuthorized e => $"Upgrade {Words.Ends(e.PackageDigest.ToString())} was authorized as version {(long)e.Version}.",
        UpgradeCommitted e => $"Upgrade {Words.Ends(e.PackageDigest.ToString())} was committed as version {(long)e.Version}.",
        ContractUpgraded e => $"The ledger runs version {(long)e.Version} of its code.",
        CapabilityBurned e => $"Capability {e.CapabilityId} was burned.",
        _ => null,
    };

    private static Phrase? OfPayment(EventBody body) => body switch
    {
        WalTransferred e => $"{e.Sender} sent {Words.Wal(e.Amount)} to {e.Recipient}.",
        WalBurned e => $"{e.Holder} burned {Words.Wal(e.Amount)}.",
        ObjectTransferred e => $"{e.Sender} transferred object {e.ObjectId} to {e.Recipient}.",
        ReadsDeposited e => $"{e.Reader} deposited {Words.Wal(e.Amount)} for reads at gateway {e.Gateway}.",
        VoucherSettled e => $"{Words.Wal(e.Cost)} was charged to read channel {e.ChannelId}.",
        ReadsPaid e => $"Gateway {e.Gateway} paid {Words.Wal(e.Total)} for reads.",
        ReadChannelClosing e => $"Read channel {e.ChannelId} is closing. Its balance can be withdrawn from epoch {e.WithdrawableFrom}.",
        ReadChannelClosed e => $"Read channel {e.ChannelId} was closed, and {Words.Wal(e.Amount)} was refunded.",
        _ => null,
    };

    private static string Side(bool support) => support ? "for" : "against";
}
