using System.Buffers;
using System.Globalization;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;

namespace Walrus.Ledger.Publishing;

/// <summary>The attributes that make a blob object a site (collections 4).</summary>
/// <param name="Collection">The collection that the site serves.</param>
/// <param name="Previous">The collection that the site served before.</param>
/// <param name="Moved">The ledger time at which the site was last moved to another collection.</param>
/// <param name="Name">The name that the owner gave the site.</param>
internal sealed record SitePointer(BlobId Collection, BlobId? Previous, DateTimeOffset Moved, string? Name)
{
    public const string NameForm = "1 to 63 lowercase letters, digits and inner hyphens";

    private const string CollectionKey = "walrus-site";
    private const string PreviousKey = "walrus-site-previous";
    private const string MovedKey = "walrus-site-moved";
    private const string NameKey = "walrus-site-name";

    private static readonly SearchValues<char> NameLetters = SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789-");

    public static IEnumerable<string> Keys => [CollectionKey, PreviousKey, MovedKey, NameKey];

    public IEnumerable<(string Key, string Value)> Attributes
    {
        get
        {
            yield return (CollectionKey, Collection.ToString());
            yield return (MovedKey, Moved.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture));
            if (Previous is { } previous)
                yield return (PreviousKey, previous.ToString());
            if (Name is not null)
                yield return (NameKey, Name);
        }
    }

    /// <summary>Parses a site's attributes. Returns null if the attributes do not describe a site.</summary>
    public static SitePointer? Of(BlobAttributes? attributes)
    {
        if (!BlobId.TryParse(attributes?.Find(CollectionKey), out BlobId collection))
            return null;

        BlobId? previous = BlobId.TryParse(attributes!.Find(PreviousKey), out BlobId before) ? before : null;
        _ = long.TryParse(attributes.Find(MovedKey), NumberStyles.None, CultureInfo.InvariantCulture, out long movedMs);
        var moved = DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(movedMs, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));
        string? name = attributes.Find(NameKey);
        return new SitePointer(collection, previous, moved, name is not null && IsName(name) ? name : null);
    }

    public static bool IsName(string text) =>
        text is { Length: >= 1 and <= 63 } and not (['-', ..] or [.., '-']) && !text.AsSpan().ContainsAnyExcept(NameLetters);
}
