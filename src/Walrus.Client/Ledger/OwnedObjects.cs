using System.Net;
using System.Runtime.CompilerServices;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Ledger;

/// <summary>The objects that an account owns on the ledger, with all fields.</summary>
/// <param name="ledger">The ledger API.</param>
/// <param name="owner">The account.</param>
public sealed class OwnedObjects(LedgerClient ledger, Address owner)
{
    private const int PageSize = 1000;
    private const int AtOnce = 16;
    private const string BlobType = "blob";

    /// <summary>The account's blob objects, in the order of their ids; of one blob only, if one is named.</summary>
    /// <exception cref="LedgerApiException">The ledger API cannot be reached, or refuses.</exception>
    public async IAsyncEnumerable<LedgerBlob> GetBlobsAsync(
        BlobId? blob = null, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        IAsyncEnumerable<LedgerObjectAnswer> items = GetAsync(BlobType, owned => blob is null || owned.BlobId == blob, cancellation);
        await foreach (LedgerObjectAnswer item in items.ConfigureAwait(false))
            yield return ApiJson.Read<BlobObjectBody>(item.Fields).ToBlob();
    }

    /// <summary>The account's objects of a type, such as <c>stakedWal</c>, in the order of their ids.</summary>
    /// <exception cref="LedgerApiException">The ledger API cannot be reached, or refuses.</exception>
    public IAsyncEnumerable<LedgerObjectAnswer> GetAsync(string type, CancellationToken cancellation = default) =>
        GetAsync(type, static _ => true, cancellation);

    private async IAsyncEnumerable<LedgerObjectAnswer> GetAsync(
        string type, Func<OwnedObjectBody, bool> isWanted, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ObjectId? after = null;
        do
        {
            string path = LedgerClient.Path($"/v1/ledger/accounts/{owner}?limit={PageSize}{(after is null ? "" : $"&after={after}")}");
            AccountBody? page = await FindPageAsync(path, cancellationToken).ConfigureAwait(false);
            after = page?.After;
            IEnumerable<ObjectId> ids =
                page?.Objects.Where(owned => owned.Type == type && isWanted(owned)).Select(static owned => owned.Id) ?? [];
            foreach (ObjectId[] some in ids.Chunk(AtOnce))
            {
                LedgerObjectAnswer?[] found = await Task.WhenAll(some.Select(id => FindAsync(id, cancellationToken))).ConfigureAwait(false);
                foreach (LedgerObjectAnswer? item in found)
                {
                    if (item is not null)
                        yield return item;
                }
            }
        }
        while (after is not null);
    }

    /// <summary>A page; null for an account that the ledger does not know, because it never got anything.</summary>
    private async Task<AccountBody?> FindPageAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            return await ledger.GetJsonAsync(path, ApiJson.Read<AccountBody>, cancellationToken).ConfigureAwait(false);
        }
        catch (LedgerApiException unknown) when (unknown.Reason == "ACCOUNT_NOT_FOUND")
        {
            return null;
        }
    }

    /// <summary>The object; null if it went between two requests.</summary>
    private async Task<LedgerObjectAnswer?> FindAsync(ObjectId id, CancellationToken cancellationToken)
    {
        try
        {
            return await ledger.GetObjectAsync(id, cancellationToken).ConfigureAwait(false);
        }
        catch (LedgerApiException gone) when (gone.Code == HttpStatusCode.NotFound)
        {
            return null;
        }
    }
}
