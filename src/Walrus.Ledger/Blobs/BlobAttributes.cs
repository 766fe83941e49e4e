using System.Collections.Immutable;
using System.Text;
using Walrus.Core.Bcs;

namespace Walrus.Ledger.Blobs;

/// <summary>The attributes of a blob. Names are unique, and are kept in the order in which they were last set.</summary>
public sealed class BlobAttributes : IBcs<BlobAttributes>, IEquatable<BlobAttributes>
{
    /// <summary>An instance without attributes.</summary>
    public static readonly BlobAttributes Empty = new([]);

    private readonly ImmutableArray<KeyValuePair<string, string>> _pairs;
    private long _size;

    private BlobAttributes(ImmutableArray<KeyValuePair<string, string>> pairs) => _pairs = pairs;

    /// <summary>Creates a placeholder for large attributes that stay in the ledger's store.</summary>
    internal BlobAttributes(DetachedAttributes detached) => (Detached, _size) = (detached, detached.Size);

    /// <summary>The names and values, in order.</summary>
    public ImmutableArray<KeyValuePair<string, string>> Pairs => Load()._pairs;

    /// <summary>Set if this instance is a placeholder. Each use of its pairs then reads the store.</summary>
    internal DetachedAttributes? Detached { get; }

    internal int Count => Detached?.Count ?? _pairs.Length;

    /// <summary>The total length of the names and values in UTF-8.</summary>
    internal long Size => _size > 0 ? _size : _size = _pairs.Sum(SizeOf);

    /// <summary>Attributes that include the <see cref="Publishing.PublishedObjects.Labels"/>, and that never read the store.</summary>
    internal BlobAttributes Labels => Detached?.Labels ?? this;

    /// <summary>Creates attributes from name-value pairs. If a name occurs more than once, the last value wins.</summary>
    public static BlobAttributes From(IEnumerable<KeyValuePair<string, string>> pairs)
    {
        ArgumentNullException.ThrowIfNull(pairs);
        return pairs.Aggregate(Empty, static (all, pair) => all.With(pair.Key, pair.Value));
    }

    /// <summary>The value of <paramref name="key"/>, or null.</summary>
    public string? Find(string key)
    {
        BlobAttributes loaded = Load();
        int index = loaded.IndexOf(key);
        return index < 0 ? null : loaded._pairs[index].Value;
    }

    /// <summary>Returns a copy in which <paramref name="key"/> has the given value and is the last attribute.</summary>
    public BlobAttributes With(string key, string value) => new(Load().Without(key).Pairs.Add(KeyValuePair.Create(key, value)));

    /// <summary>Returns a copy without <paramref name="key"/>.</summary>
    public BlobAttributes Without(string key)
    {
        BlobAttributes loaded = Load();
        int index = loaded.IndexOf(key);
        return index < 0 ? this : new BlobAttributes(loaded._pairs.RemoveAt(index));
    }

    /// <inheritdoc/>
    public void Write(BcsWriter writer) => writer.Vector(Pairs, static (w, pair) =>
    {
        w.String(pair.Key);
        w.String(pair.Value);
    });

    /// <inheritdoc/>
    public static BlobAttributes Read(ref BcsReader reader)
    {
        KeyValuePair<string, string>[] pairs = reader.Vector(
            static (ref BcsReader r) => KeyValuePair.Create(r.String(), r.String()), minimumSize: 2);
        HashSet<string> names = new(StringComparer.Ordinal);
        foreach ((string key, _) in pairs)
        {
            if (!names.Add(key))
                throw new BcsException($"The attribute '{key}' is there twice.");
        }

        return new BlobAttributes([.. pairs]);
    }

    /// <inheritdoc/>
    public bool Equals(BlobAttributes? other) => other is not null && Pairs.SequenceEqual(other.Pairs);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as BlobAttributes);

    /// <inheritdoc/>
    public override int GetHashCode() => Pairs.Aggregate(0, static (hash, pair) => HashCode.Combine(hash, pair.Key, pair.Value));

    /// <summary>Returns an instance that has its pairs in memory.</summary>
    internal BlobAttributes Load() => Detached?.Load() ?? this;

    private static long SizeOf(KeyValuePair<string, string> pair) =>
        Encoding.UTF8.GetByteCount(pair.Key) + Encoding.UTF8.GetByteCount(pair.Value);

    private int IndexOf(string key)
    {
        for (int i = 0; i < _pairs.Length; i++)
        {
            if (string.Equals(_pairs[i].Key, key, StringComparison.Ordinal))
                return i;
        }

        return -1;
    }
}

/// <summary>What fees and indexes need to know about attributes that are stored apart from their object.</summary>
internal sealed record DetachedAttributes(int Count, long Size, BlobAttributes Labels, Func<BlobAttributes> Load);
