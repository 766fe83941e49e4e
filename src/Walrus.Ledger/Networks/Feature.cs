using System.Collections.Immutable;

namespace Walrus.Ledger.Networks;

/// <summary>
/// Numbers of the changes of behaviour that governance may switch on, each once and for good. A network starts with
/// those that its genesis marks; a replay runs the old rule before the switch and the new one after it.
/// </summary>
public enum Feature : ushort
{
    /// <summary>
    /// A blob that one correct node denies ends at once: nothing of it counts as registered or certified any more, nor can
    /// it be registered again. Before, its deletion is an event only.
    /// </summary>
    DeniedBlobsEnd = 1,

    /// <summary>Storage challenges fit epochs of about a minute: nodes get less time to answer, and samples may be smaller.</summary>
    ShortChallenges = 2,

    /// <summary>
    /// The rules for a network that strangers may use: shards follow stake, absent nodes leave the committee, and where the committee
    /// orders, blocks have a budget and transactions pay fees.
    /// </summary>
    OpenNetwork = 3,

    /// <summary>
    /// Capacity cannot block the extension of a stored blob, blobs are renewed in batches, and a price spike cannot use up the funds of
    /// a shared blob.
    /// </summary>
    AssuredRenewals = 4,

    /// <summary>The deadline of a storage challenge follows the bytes that nodes have to read for it.</summary>
    SizedChallenges = 5,

    /// <summary>A node that is filling its shards may declare a repair. It then keeps them for a limited time, unpaid.</summary>
    DeclaredRepairs = 6,
}

/// <summary>The one list of features.</summary>
public static class Features
{
    /// <summary>Every feature, by number.</summary>
    public static readonly ImmutableArray<Feature> All =
    [
        Feature.DeniedBlobsEnd, Feature.ShortChallenges, Feature.OpenNetwork,
        Feature.AssuredRenewals, Feature.SizedChallenges, Feature.DeclaredRepairs,
    ];

    /// <summary>The rules of release 1.2. Every new network has them, and an older one adopts them together.</summary>
    internal static readonly ImmutableArray<Feature> NewRules = [Feature.AssuredRenewals, Feature.SizedChallenges, Feature.DeclaredRepairs];

    /// <summary>Whether there is a feature with this number.</summary>
    public static bool IsKnown(Feature feature) => All.Contains(feature);
}
