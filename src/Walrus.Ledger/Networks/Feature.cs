using System.Collections.Immutable;

namespace Walrus.Ledger.Networks;

/// <summary>
/// The rule changes that governance can activate. Activation is permanent. A network starts with the features that its genesis marks. A
/// replay applies the old rule before the activation and the new rule after it.
/// </summary>
public enum Feature : ushort
{
    /// <summary>
    /// A blob that a correct node denies ends immediately. It is no longer registered or certified, and cannot be registered again. Without
    /// this feature, the deletion only emits an event.
    /// </summary>
    DeniedBlobsEnd = 1,

    /// <summary>Storage challenges fit epochs of about a minute: nodes get less time to answer, and samples may be smaller.</summary>
    ShortChallenges = 2,

    /// <summary>
    /// The rules for a network that untrusted parties may use. Shards are proportional to stake, and absent nodes leave the committee. If
    /// the committee orders the ledger, blocks also have a budget and transactions pay fees.
    /// </summary>
    OpenNetwork = 3,

    /// <summary>
    /// Capacity cannot block the extension of a stored blob, blobs are renewed in batches, and a price spike cannot use up the funds of
    /// a shared blob.
    /// </summary>
    AssuredRenewals = 4,

    /// <summary>The deadline of a storage challenge depends on the number of bytes that nodes have to read for it.</summary>
    SizedChallenges = 5,

    /// <summary>
    /// A node that is rebuilding its shards may declare a repair. It then keeps the shards for a limited time, without pay.
    /// </summary>
    DeclaredRepairs = 6,
}

/// <summary>The list of all known features.</summary>
public static class Features
{
    /// <summary>All features, ordered by number.</summary>
    public static readonly ImmutableArray<Feature> All =
    [
        Feature.DeniedBlobsEnd, Feature.ShortChallenges, Feature.OpenNetwork,
        Feature.AssuredRenewals, Feature.SizedChallenges, Feature.DeclaredRepairs,
    ];

    /// <summary>The features of release 1.2. Every new network has them, and an older network adopts them together.</summary>
    internal static readonly ImmutableArray<Feature> NewRules = [Feature.AssuredRenewals, Feature.SizedChallenges, Feature.DeclaredRepairs];

    /// <summary>Whether there is a feature with this number.</summary>
    public static bool IsKnown(Feature feature) => All.Contains(feature);
}
