using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.State;

namespace Walrus.Ledger.Blobs;

/// <summary>The operations on a blob's attribute map, which may be null (control plane 1.6).</summary>
internal static class AttributeChanges
{
    public const int MaxBytes = 64 << 10;

    /// <summary>Applies an operation. Attributes that already exceed the limit may be changed, but may not grow.</summary>
    public static BlobAttributes? Apply(LedgerState state, BlobAttributes? present, Func<BlobAttributes?, BlobAttributes?> change)
    {
        BlobAttributes? changed = change(present);
        if (changed is not null && state.IsActive(Feature.BoundedAttributes))
            LedgerException.Require(changed.Size <= MaxBytes || changed.Size <= present?.Size, Reason.EAttributesTooLarge);
        return changed;
    }

    public static Func<BlobAttributes?, BlobAttributes?> Add(BlobAttributes attributes) => present =>
    {
        LedgerException.Require(present is null, Reason.EDuplicateMetadata);
        return attributes;
    };

    public static Func<BlobAttributes?, BlobAttributes?> Replace(BlobAttributes attributes) => _ => attributes;

    public static Func<BlobAttributes?, BlobAttributes?> Take => static present =>
    {
        Present(present);
        return null;
    };

    public static Func<BlobAttributes?, BlobAttributes?> Set(string key, string value) =>
        present => (present ?? BlobAttributes.Empty).With(key, value);

    public static Func<BlobAttributes?, BlobAttributes?> Remove(string key) => present =>
    {
        BlobAttributes attributes = Present(present).Load();
        LedgerException.Require(attributes.Find(key) is not null, Reason.EMissingMetadata);
        return attributes.Without(key);
    };

    public static Func<BlobAttributes?, BlobAttributes?> RemoveIfPresent(string key) => present => present?.Without(key);

    private static BlobAttributes Present(BlobAttributes? attributes) => attributes ?? throw new LedgerException(Reason.EMissingMetadata);
}
