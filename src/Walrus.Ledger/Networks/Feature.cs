using System.Collections.Immutable;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Networks;

/// <summary>
/// The rule changes that governance can activate. Activation is permanent, and a genesis can activate features from the start. A replay
/// applies the old rule to blocks before the activation and the new rule to blocks after it.
/// </summary>
public enum Feature : ushort
{
    /// <summary>
    /// Denying a blob removes it immediately. Once a correct node denies the blob, it is no longer registered or certified, and cannot be
    /// registered again. Without this feature, the denial only emits an event.
    /// </summary>
    DeniedBlobsEnd = 1,

    /// <summary>
    /// Allows storage challenges in epochs of about a minute, by shortening the time to answer and permitting smaller samples.
    /// </summary>
    ShortChallenges = 2,

    /// <summary>
    /// Enables the rules for a network that is open to untrusted parties. Shards are proportional to stake, and absent nodes leave the
    /// committee. If the committee orders the ledger, blocks also have a budget and transactions pay fees.
    /// </summary>
    OpenNetwork = 3,

    /// <summary>
    /// Makes renewals reliable. Stored blobs can be extended even if capacity is sold out, blobs can be renewed in batches, and a price
    /// spike cannot drain the funds of a shared blob.
    /// </summary>
    AssuredRenewals = 4,

    /// <summary>The deadline of a storage challenge depends on the number of bytes that nodes have to read for it.</summary>
    SizedChallenges = 5,

    /// <summary>
    /// Lets a node that is rebuilding its shards declare a repair. The node then keeps the shards for a limited time, without rewards.
    /// </summary>
    DeclaredRepairs = 6,

    /// <summary>Allows blobs in the compact encoding, which take a third of the space and need a certificate from every shard.</summary>
    CompactBlobs = 7,

    /// <summary>
    /// Spreads the removal of expired blobs over many blocks. This feature begins as soon as its proposal has enough votes, because a
    /// network may need it to end the current epoch.
    /// </summary>
    GradualExpiry = 8,

    /// <summary>Limits the attributes of an object to 64 KiB, and makes the fee for changing them depend on their size.</summary>
    BoundedAttributes = 9,

    /// <summary>Applies a rise in capacity as soon as a quorum has voted for it. A fall still waits for the next committee.</summary>
    ImmediateCapacity = 10,

    /// <summary>
    /// Lets an absent or suspended committee member keep its shards, without rewards, when moving them is unsafe. A move is unsafe if the
    /// other members lack space, or if one of them would end up with a third or more of all shards.
    /// </summary>
    /// <remarks>Requires <see cref="OpenNetwork"/>. Has no effect if the committee agrees on blocks by consensus.</remarks>
    KeptShards = 11,

    /// <summary>
    /// Allows blobs in the balanced encoding, which survive the loss of half of the shards. Unless the committee orders the ledger, that
    /// many shards may then be under a declared repair at once.
    /// </summary>
    BalancedBlobs = 12,

    /// <summary>
    /// Lets the certificate of a deletable blob name a transaction's ticket instead of the blob object. One transaction can then register
    /// and certify a blob.
    /// </summary>
    OneBlockStores = 13,
}

/// <summary>The list of all known features.</summary>
internal static class Features
{
    /// <summary>All features, ordered by number.</summary>
    public static readonly ImmutableArray<Feature> All =
    [
        Feature.DeniedBlobsEnd, Feature.ShortChallenges, Feature.OpenNetwork,
        Feature.AssuredRenewals, Feature.SizedChallenges, Feature.DeclaredRepairs,
        Feature.CompactBlobs, Feature.GradualExpiry, Feature.BoundedAttributes, Feature.ImmediateCapacity,
        Feature.KeptShards, Feature.BalancedBlobs, Feature.OneBlockStores,
    ];

    /// <summary>The features since release 1.2. New networks start with them, and an older network adopts them together.</summary>
    internal static readonly ImmutableArray<Feature> NewRules = [.. All.Where(static feature => feature >= Feature.AssuredRenewals)];

    /// <summary>Whether there is a feature with this number.</summary>
    public static bool IsKnown(Feature feature) => All.Contains(feature);

    /// <summary>Returns the feature that allows compact or balanced blobs.</summary>
    internal static Feature Allowing(EncodingType type) => type == EncodingType.Compact ? Feature.CompactBlobs : Feature.BalancedBlobs;

    /// <summary>Returns the features that a new network starts with.</summary>
    internal static IEnumerable<Feature> NewRulesFor(bool ordersByCommittee, bool isProduction) => NewRules.Where(feature => feature switch
    {
        // One absent node blocks every compact upload. A network of independent operators therefore enables this feature only by vote.
        Feature.CompactBlobs => !ordersByCommittee,
        Feature.OneBlockStores => !ordersByCommittee,
        Feature.KeptShards => isProduction && !ordersByCommittee,
        _ => true,
    });
}
