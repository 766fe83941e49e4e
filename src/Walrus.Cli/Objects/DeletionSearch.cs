using Walrus.Cli.Network;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;

namespace Walrus.Cli.Objects;

/// <summary>An item as the user has named it: a single blob object, or all of the account's objects of some blobs.</summary>
internal sealed record DeletionTarget(string Named, string Name, BlobId[] Blobs, ObjectId? Object = null)
{
    public static DeletionTarget OfId(string id) => BlobId.TryParse(id, out BlobId blob) ? OfBlob(blob) : OfObject(ObjectId.Parse(id));

    /// <param name="blobs">The file's blob id in each encoding.</param>
    public static DeletionTarget OfFile(string path, BlobId[] blobs) => new("file", path, blobs);

    public static DeletionTarget OfBlob(BlobId blob) => new("blobId", blob.ToString(), [blob]);

    public static DeletionTarget OfObject(ObjectId id) => new("objectId", id.ToString(), [], id);
}

/// <summary>Finds the blob objects that the user wants to delete.</summary>
internal sealed class DeletionSearch(AccountSession session, NetworkDetails network)
{
    public async Task<List<Deletion>> FindAsync(DeletionTarget[] targets, CancellationToken cancellationToken)
    {
        HashSet<BlobId> blobs = [.. targets.SelectMany(static target => target.Blobs)];
        ILookup<BlobId, LedgerBlob> owned = await session.Owned.GetCopiesAsync(blobs, cancellationToken)
            .ToLookupAsync(static copy => copy.BlobId, cancellationToken: cancellationToken);
        List<Deletion> found = [];
        foreach (DeletionTarget target in targets)
            found.Add(target.Object is { } id ? await FindObjectAsync(target, id, cancellationToken) : FindCopies(target, owned));
        return found;
    }

    private async Task<Deletion> FindObjectAsync(DeletionTarget target, ObjectId id, CancellationToken cancellationToken)
    {
        LedgerBlob? found = await session.Gateway.Ledger.FindBlobAsync(id, cancellationToken);
        return Create(target, found?.BlobId, found is null ? [] : [found], "There is no such blob object.");
    }

    private Deletion FindCopies(DeletionTarget target, ILookup<BlobId, LedgerBlob> owned)
    {
        LedgerBlob[] copies = [.. target.Blobs.SelectMany(id => owned[id])];
        BlobId blob = copies is [var first, ..] ? first.BlobId : target.Blobs[0];
        return Create(target, blob, copies, "The account owns no blob object with this blob id.");
    }

    private Deletion Create(DeletionTarget target, BlobId? blob, LedgerBlob[] found, string missing)
    {
        LedgerBlob[] deletable = [.. found.Where(item => item.Deletable && !item.IsOver(network))];
        string? refusal = deletable.Length > 0 ? null
            : found.Length == 0 ? missing
            : found.All(item => item.IsOver(network)) ? "It has expired."
            : "It was stored as permanent, and stays until it expires.";
        return new Deletion(target.Named, target.Name, blob, deletable, refusal);
    }
}
