using System.Text.Json.Serialization;
using Walrus.Core.Identifiers;

namespace Walrus;

/// <summary>A stable name for a collection that changes. Equality ignores <see cref="Shortened"/>.</summary>
/// <param name="Id">Its id, from which its address follows.</param>
/// <param name="Name">Its owner's name for it, if any.</param>
/// <param name="CollectionId">What it shows.</param>
/// <param name="PreviousCollectionId">What it showed before its last move.</param>
public sealed record WalrusSite(ObjectId Id, string? Name, BlobId CollectionId, BlobId? PreviousCollectionId)
{
    /// <summary>Set only in the result of a move or rollback from a kept collection to one that ends earlier.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SiteShortening? Shortened { get; init; }

    internal string Label => Name ?? Id.ToString();

    /// <inheritdoc/>
    public bool Equals(WalrusSite? other) =>
        other is not null
        && (Id, Name, CollectionId, PreviousCollectionId) == (other.Id, other.Name, other.CollectionId, other.PreviousCollectionId);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Id, Name, CollectionId, PreviousCollectionId);

    internal BlobId RequirePrevious() =>
        PreviousCollectionId ?? throw new WalrusException(WalrusError.Refused, $"Site {Id} has no previous version.");
}

/// <summary>
/// A kept site ends earlier than before its move. To restore its date, pass its new collection and <paramref name="PreviousEndEpoch"/>
/// to <see cref="WalrusCollectionClient.KeepUntilAsync"/>.
/// </summary>
/// <param name="PreviousEndEpoch">The epoch until which the site was kept, at today's price.</param>
/// <param name="PreviousEnd">The earliest start of that epoch.</param>
/// <param name="EndEpoch">The site now expires when this epoch begins.</param>
/// <param name="End">The earliest start of that epoch.</param>
public sealed record SiteShortening(Epoch PreviousEndEpoch, DateTimeOffset PreviousEnd, Epoch EndEpoch, DateTimeOffset End)
{
    /// <summary>From the network's time until <see cref="PreviousEnd"/>.</summary>
    internal TimeSpan PreviousTimeLeft { get; init; }
}
