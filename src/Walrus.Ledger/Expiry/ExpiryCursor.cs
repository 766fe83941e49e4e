using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Ledger.Expiry;

/// <summary>Records how far the ledger has come in removing the copies that ended when this epoch began.</summary>
/// <param name="IsRunning">Whether ended copies may remain.</param>
/// <param name="Pool">The pool with which the next block continues, or null while copies outside pools remain.</param>
/// <param name="Blob">The blob with which the next block continues.</param>
internal sealed record ExpiryCursor(bool IsRunning, ObjectId? Pool, BlobId Blob)
{
    public static readonly ExpiryCursor Start = new(IsRunning: true, Pool: null, Blob: default);
    public static readonly ExpiryCursor Done = Start with { IsRunning = false };

    public static ExpiryCursor Read(ref BcsReader reader) =>
        new(reader.Bool(), reader.Option(static (ref BcsReader r) => ObjectId.Read(ref r)), BlobId.Read(ref reader));

    public void Write(BcsWriter writer)
    {
        writer.Bool(IsRunning);
        writer.Option(Pool, static (w, pool) => w.Value(pool));
        writer.Value(Blob);
    }
}
