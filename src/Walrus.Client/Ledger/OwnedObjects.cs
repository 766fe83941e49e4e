using System.Net;
using System.Runtime.CompilerServices;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Ledger;

/// <summary>Lists the objects that an account owns on the ledger, with all their fields.</summary>
/// <param name="ledger">The ledger API.</param>
/// <param name="owner">The account.</param>
internal sealed class OwnedObjects(LedgerClient ledger, Address owner)
{
    private const int PageSize = 1000;
    private const int AtOnce = 16;
    private const string BlobType = "blob";

    /// <summary>Lists the account's blob objects in id order, optionally only those of one blob.</summary>
    /// <exception cref="LedgerApiException">The ledger API cannot be reached, or rejected the request.</exception>
    public IAsyncEnumerable<LedgerBlob> GetBlobsAsync(BlobId? blob = null, CancellationToken cancellation = default) =>
        GetAsync(BlobType, owned => blob is null || owned.BlobId == blob, cancellation).Select(ToBlob);

    /// <summary>Lists the account's objects of these blobs in id order. It goes through the account once for all of them.</summary>
    /// <exception cref="LedgerApiException">The ledger API cannot be reached, or rejected the request.</exception>
    public IAsyncEnumerable<LedgerBlob> GetCopiesAsync(IReadOnlySet<BlobId> blobs, CancellationToken cancellation) => blobs.Count == 0
        ? AsyncEnumerable.Empty<LedgerBlob>()
        : GetAsync(BlobType, owned => owned.BlobId is { } blob && blobs.Contains(blob), cancellation).Select(ToBlob);

    /// <summary>Lists the account's objects of one type, such as <c>stakedWal</c>, in id order.</summary>
    /// <exception cref="LedgerApiException">The ledger API cannot be reached, or rejected the request.</exception>
    public IAsyncEnumerable<LedgerObjectAnswer> GetAsync(string type, CancellationToken cancellation = default) =>
        GetAsync(type, static _ => true, cancellation);

    /// <summary>Lists the ids of the account's blob objects by their blobs. It does not fetch the objects.</summary>
    /// <exception cref="LedgerApiException">The ledger API cannot be reached, or rejected the request.</exception>
    public ValueTask<ILookup<BlobId?, ObjectId>> IndexBlobsAsync(CancellationToken cancellation) =>
        ListAsync(BlobType, cancellation)
            .ToLookupAsync(static owned => owned.BlobId, static owned => owned.Id, cancellationToken: cancellation);

    /// <summary>Gets those of these blob objects that still exist.</summary>
    /// <exception cref="LedgerApiException">The ledger API cannot be reached, or rejected the request.</exception>
    public IAsyncEnumerable<LedgerBlob> FetchBlobsAsync(IEnumerable<ObjectId> ids, CancellationToken cancellation) =>
        FetchAsync(ids.ToAsyncEnumerable(), cancellation).Select(ToBlob);

    private static LedgerBlob ToBlob(LedgerObjectAnswer item) => ApiJson.Read<BlobObjectBody>(item.Fields).ToBlob();

    private IAsyncEnumerable<LedgerObjectAnswer> GetAsync(
        string type, Func<OwnedObjectBody, bool> isWanted, CancellationToken cancellationToken) =>
        FetchAsync(ListAsync(type, cancellationToken).Where(isWanted).Select(static owned => owned.Id), cancellationToken);

    private async IAsyncEnumerable<OwnedObjectBody> ListAsync(string type, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ObjectId? after = null;
        do
        {
            string path = LedgerClient.Path($"/v1/ledger/accounts/{owner}?limit={PageSize}{(after is null ? "" : $"&after={after}")}");
            AccountBody? page = await FindPageAsync(path, cancellationToken).ConfigureAwait(false);
            after = page?.After;
            foreach (OwnedObjectBody owned in page?.Objects.Where(owned => owned.Type == type) ?? [])
                yield return owned;
        }
        while (after is not null);
    }

    private async IAsyncEnumerable<LedgerObjectAnswer> FetchAsync(
        IAsyncEnumerable<ObjectId> ids, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (ObjectId[] some in ids.Chunk(AtOnce).WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            LedgerObjectAnswer?[] found = await Task.WhenAll(some.Select(id => FindAsync(id, cancellationToken))).ConfigureAwait(false);
            foreach (LedgerObjectAnswer item in found.OfType<LedgerObjectAnswer>())
                yield return item;
        }
    }

    /// <summary>Gets a page, or null if the account is not on the ledger because it has never received anything.</summary>
    private async Task<AccountBody?> FindPageAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            return await ledger.GetJsonAsync(path, ApiJson.Read<AccountBody>, cancellationToken).ConfigureAwait(false);
        }
        catch (LedgerApiException ex) when (ex.Reason == "ACCOUNT_NOT_FOUND")
        {
            return null;
        }
    }

    /// <summary>Gets an object, or null if it was removed after it was listed.</summary>
    private async Task<LedgerObjectAnswer?> FindAsync(ObjectId id, CancellationToken cancellationToken)
    {
        try
        {
            return await ledger.GetObjectAsync(id, cancellationToken).ConfigureAwait(false);
        }
        catch (LedgerApiException ex) when (ex.Code == HttpStatusCode.NotFound)
        {
            return null;
        }
    }
}
