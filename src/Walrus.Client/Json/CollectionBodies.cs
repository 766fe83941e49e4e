using System.ComponentModel;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Json;

/// <summary>The response that lists the stored copies of a set of blobs (collections 5).</summary>
internal sealed record HoldingsBody(
    uint Epoch, [Description("The most that a renewal takes from a kept blob's funds, in FROST.")] Amount RenewalFee, HoldingBody[] Blobs,
    [Description("Present while storage costs more than twice its recent price."), OmitNull] bool? PriceSpike = null,
    [Description("The largest blob that this gateway stores, if its operator has set a limit."), OmitNull] Amount? MaxBodySize = null,
    [Description("The largest blob that this gateway serves, if its operator has set a limit."), OmitNull] Amount? MaxBlobSize = null,
    [Description("Present if this gateway stores and serves collections with compact packs."), OmitNull] bool? CompactPacks = null,
    [Description("Present if this gateway stores and serves collections with balanced packs."), OmitNull] bool? BalancedPacks = null,
    [Description("With probe=true: present, and false, if the gateway was too busy to ask the nodes."), OmitNull] bool? Probed = null)
{
    public const int MaxBlobs = 100;
}

internal sealed record HoldingBody(
    BlobId BlobId, [Description("null: the blob is not certified.")] uint? EndEpoch, uint? PermanentEndEpoch,
    [Description("The owner's certified objects, at most the 16 that end last.")] OwnedCopyBody[] Owned, KeptCopyBody? Kept,
    [Description("The latest end of a shared permanent copy, which anyone can extend."), OmitNull] uint? SharedEndEpoch = null,
    [Description("Compact or Balanced. It is absent for a full blob."), OmitNull] string? EncodingType = null,
    [Description("With probe=true: present if too few nodes report that they hold a certified blob."), OmitNull] bool? Unreadable = null)
{
    public EncodingType GetEncoding() => EncodingNames.Find(EncodingType) ?? Core.Identifiers.EncodingType.RS2;
}

internal sealed record OwnedCopyBody(ObjectId ObjectId, uint EndEpoch, bool Deletable, string? ContentType);

internal sealed record KeptCopyBody(
    ObjectId ObjectId, Amount Size, uint EndEpoch, Amount Funds, [Description("At today's price.")] uint FundedUntilEpoch);

internal sealed record ObjectPageBody(BlobObjectBody[] Objects, [Description("Where the next page begins.")] ObjectId? After);

internal sealed record OriginBody(string Url);

internal sealed record BlockedCollectionBody([Description("The blobs that the root lists, and last the root.")] BlobId[] Blobs);

internal sealed record ListingBody(string Path, ListingEntryBody[] Entries);

internal sealed record ListingEntryBody(
    [Description("A folder's name ends in a slash.")] string Name, [OmitNull] long? Size, [OmitNull] string? ContentType,
    [OmitNull] string? Sha256);
