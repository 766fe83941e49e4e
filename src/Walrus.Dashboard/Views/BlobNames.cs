using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Views;

/// <summary>One object of a blob, with its own name and type.</summary>
/// <param name="Object">The id under which a gateway serves the blob with this name, or null for an object in a pool.</param>
internal sealed record NamedCopy(ObjectId? Object, FileLabel Label);

/// <summary>The names of a blob. Anybody can store the same bytes under another name, so a name belongs to its object.</summary>
/// <param name="Copies">The objects that were certified first.</param>
/// <param name="Original">The first of them, or null if the ledger no longer tells which of several names came first.</param>
internal sealed record BlobNames(ImmutableArray<NamedCopy> Copies, NamedCopy? Original)
{
    private const int MaxCopies = 16;

    public static BlobNames None { get; } = new([], Original: null);

    /// <summary>Call this under the replica's lock.</summary>
    public static BlobNames Of(LedgerMachine machine, BlobInfo blob)
    {
        ObjectId? first = blob.Objects.Count + blob.Pooled.Count > 1 ? FindFirstCertified(machine, blob) : null;
        (long Rank, NamedCopy Copy)[] ranked =
        [
            .. blob.Objects.Values.Select(static item => (item.Id, item.CertifiedEpoch))
                .Concat(blob.Pooled.Values.Select(static item => (item.Id, item.CertifiedEpoch)))
                .Select(item => (item.Id, Rank: item.Id == first ? -1 : item.CertifiedEpoch?.Value ?? long.MaxValue))
                .OrderBy(static item => item.Rank).Take(MaxCopies).Select(item => (item.Rank, Read(machine, blob, item.Id))),
        ];
        bool isClear = ranked.All(other => other.Rank > ranked[0].Rank || other.Copy.Label == ranked[0].Copy.Label);
        ImmutableArray<NamedCopy> copies = [.. ranked.Select(static item => item.Copy)];
        return new BlobNames(copies, isClear ? copies.FirstOrDefault() : null);
    }

    public bool HasType(string type) => Copies.Any(copy => copy.Label.Type == type);

    public bool Equals(BlobNames? other) => other is not null && Original == other.Original && Copies.SequenceEqual(other.Copies);

    public override int GetHashCode() => HashCode.Combine(Original, Copies.Length);

    private static ObjectId? FindFirstCertified(LedgerMachine machine, BlobInfo blob) =>
        blob.CertifiedPosition is not { } position || position < machine.FirstRetainedEvent ? null : machine.Events(position, 1) switch
        {
            [{ Body: BlobCertified certified }] => certified.ObjectId,
            [{ Body: PooledBlobCertified certified }] => certified.ObjectId,
            _ => null,
        };

    private static NamedCopy Read(LedgerMachine machine, BlobInfo blob, ObjectId id)
    {
        if (blob.Pooled.TryGetValue(id, out PooledObjectInfo? pooled))
            return new(null, FileLabel.Of(machine.FindStoragePool(pooled.Pool)?.Blobs.GetValueOrDefault(blob.BlobId)?.Attributes?.Load()));
        ObjectId outer = machine.FindWrapper(id) ?? id;
        return new(outer, FileLabel.Of(machine.FindBlobObject(outer)?.Attributes));
    }
}
