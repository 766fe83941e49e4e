using System.Text.Json.Serialization;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus;

/// <summary>A stable address that points to the current version of a collection. Equality ignores <see cref="Shortened"/>.</summary>
/// <param name="Id">The site's id, from which its URL is derived.</param>
/// <param name="Name">The name that the owner gave the site, if any.</param>
/// <param name="CollectionId">The collection that the site points to.</param>
/// <param name="PreviousCollectionId">The collection that the site pointed to before its last move.</param>
public sealed record WalrusSite(ObjectId Id, string? Name, BlobId CollectionId, BlobId? PreviousCollectionId)
{
    /// <summary>
    /// Describes how a move or rollback shortened the lifetime of an automatically renewed site. It is set only in the result of that
    /// operation.
    /// </summary>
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
/// Reports that moving an automatically renewed site to another collection shortened its lifetime. To restore the expiry, pass the new
/// collection and <paramref name="PreviousEndEpoch"/> to <see cref="WalrusCollectionClient.KeepUntilAsync"/>.
/// </summary>
/// <param name="PreviousEndEpoch">The epoch until which the site was funded, at the current price.</param>
/// <param name="PreviousEnd">The earliest start of that epoch.</param>
/// <param name="EndEpoch">The site now expires when this epoch begins.</param>
/// <param name="End">The earliest start of that epoch.</param>
public sealed record SiteShortening(Epoch PreviousEndEpoch, DateTimeOffset PreviousEnd, Epoch EndEpoch, DateTimeOffset End)
{
    /// <summary>The time from the network's current time until <see cref="PreviousEnd"/>.</summary>
    internal TimeSpan PreviousTimeLeft { get; init; }

    /// <summary>Returns null unless a site with this lifespan is renewed automatically, and funded beyond <paramref name="end"/>.</summary>
    internal static SiteShortening? Find(Lifespan? site, Epoch end, EpochCalendar calendar)
    {
        if (site is not { IsKept: true } || site.End <= end)
            return null;
        DateTimeOffset previous = calendar.StartOf(site.End);
        return new SiteShortening(site.End, previous, end, calendar.StartOf(end)) { PreviousTimeLeft = previous - calendar.Now };
    }
}
