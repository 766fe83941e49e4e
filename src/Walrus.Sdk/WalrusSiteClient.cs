using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Publishing;
using Walrus.Ledger.Transactions;
using Walrus.Sdk;

namespace Walrus;

/// <summary>
/// Sites: stable addresses that the account can move from one collection to the next. The ledger has no proof of where a site points,
/// so even a verifying client trusts the gateway here.
/// </summary>
public sealed class WalrusSiteClient
{
    private readonly ClientParts _parts;

    internal WalrusSiteClient(ClientParts parts) => _parts = parts;

    private WalrusAccountClient Account => _parts.Client.Account;

    /// <summary>Creates a site that shows a collection. It never expires, but its collections do.</summary>
    /// <param name="collection">What it shows.</param>
    /// <param name="name">The account's own name for it: 1 to 63 lowercase letters, digits and inner hyphens.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<WalrusSite> CreateAsync(BlobId collection, string? name = null, CancellationToken cancellationToken = default)
    {
        if (name is not null && !SitePointer.IsName(name))
            throw new ArgumentException($"Invalid name '{name}': expected {SitePointer.NameForm}.", nameof(name));
        await RequireWholeAsync(collection, cancellationToken).ConfigureAwait(false);
        Prices prices = await Prices.GetAsync(_parts.Gateway, cancellationToken).ConfigureAwait(false);

        // A random root gives each site a blob id of its own. Nothing is ever stored under it.
        Bytes32 root = new(RandomNumberGenerator.GetBytes(Bytes32.Length));
        BlobId empty = BlobIdDerivation.Derive(EncodingType.RS2, size: 0, root);
        TransactionBuilder commands = new TransactionBuilder()
            .Add(new ReserveSpace(prices.EncodedSize(0), EpochsAhead: 1), out ObjectArgument space)
            .Add(new RegisterBlob(space, empty, root, Size: 0, (byte)EncodingType.RS2, Deletable: true), out ObjectArgument site);
        SitePointer pointer = new(collection, Previous: null, prices.Calendar.Now, name);
        return ToSite(await PointAsync(commands, site, pointer, cancellationToken).ConfigureAwait(false), pointer);
    }

    /// <summary>Gets any account's site.</summary>
    /// <exception cref="WalrusException">There is no such site.</exception>
    public async Task<WalrusSite> GetAsync(ObjectId site, CancellationToken cancellationToken = default) =>
        ToSite(await _parts.Gateway.GetBlobAsync(site, cancellationToken).ConfigureAwait(false))
        ?? throw new WalrusException(WalrusError.NotFound, $"Object {site} is not a site.");

    /// <summary>The best address of a site at the gateway. It ends in a slash, and stays the same when the site moves.</summary>
    public Task<Uri> GetUrlAsync(ObjectId site, CancellationToken cancellationToken = default) =>
        _parts.Gateway.GetOriginAsync(site.ToString(), cancellationToken);

    /// <summary>Lists the account's sites.</summary>
    public async IAsyncEnumerable<WalrusSite> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (LedgerBlob blob in _parts.Gateway.ListOwnedAsync("sites", Account.Address, cancellationToken).ConfigureAwait(false))
        {
            if (ToSite(blob) is { } site)
                yield return site;
        }
    }

    /// <summary>Moves a site to a collection, for all visitors at once. For a day, open pages still get the files of the old one.</summary>
    /// <exception cref="WalrusException">The collection is not complete, or the site is not the account's.</exception>
    public async Task<WalrusSite> MoveAsync(ObjectId site, BlobId collection, CancellationToken cancellationToken = default)
    {
        await RequireWholeAsync(collection, cancellationToken).ConfigureAwait(false);
        WalrusSite current = await GetAsync(site, cancellationToken).ConfigureAwait(false);
        if (current.CollectionId == collection)
            return current;

        NetworkDetails network = await _parts.Gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false);
        SitePointer pointer = new(collection, current.CollectionId, network.Time, current.Name);
        return ToSite(await PointAsync(new TransactionBuilder(), site, pointer, cancellationToken).ConfigureAwait(false), pointer);
    }

    /// <summary>Moves a site back to its previous collection. A second rollback undoes the first.</summary>
    /// <inheritdoc cref="MoveAsync"/>
    public async Task<WalrusSite> RollBackAsync(ObjectId site, CancellationToken cancellationToken = default) =>
        (await GetAsync(site, cancellationToken).ConfigureAwait(false)).PreviousCollectionId is { } previous
            ? await MoveAsync(site, previous, cancellationToken).ConfigureAwait(false)
            : throw new WalrusException(WalrusError.Refused, $"Site {site} has no previous version.");

    /// <summary>Deletes a site for good, but none of its collections.</summary>
    public async Task DeleteAsync(ObjectId site, CancellationToken cancellationToken = default)
    {
        await GetAsync(site, cancellationToken).ConfigureAwait(false);
        await Account.SubmitAsync(new TransactionBuilder().Add(new BurnBlob(site)), cancellationToken).ConfigureAwait(false);
    }

    private static WalrusSite ToSite(ObjectId id, SitePointer pointer) => new(id, pointer.Name, pointer.Collection, pointer.Previous);

    private static WalrusSite? ToSite(LedgerBlob blob) =>
        SitePointer.Of(BlobAttributes.From(blob.Attributes)) is { } pointer ? ToSite(blob.Id, pointer) : null;

    private async Task<ObjectId> PointAsync(
        TransactionBuilder commands, ObjectArgument site, SitePointer pointer, CancellationToken cancellationToken)
    {
        foreach ((string key, string value) in pointer.Attributes)
            commands.Add(new SetAttribute(site, key, value));
        return site.Resolve(await Account.SubmitAsync(commands, cancellationToken).ConfigureAwait(false));
    }

    private async Task RequireWholeAsync(BlobId collection, CancellationToken cancellationToken)
    {
        WalrusCollection open = await _parts.Client.Collections.OpenAsync(collection, cancellationToken).ConfigureAwait(false);
        HoldingsBody holdings = await new Holdings(_parts).GetAsync(open.Blobs, cancellationToken).ConfigureAwait(false);
        if (holdings.Blobs.Count(static blob => blob.EndEpoch is null) is > 0 and int missing)
            throw new WalrusException(WalrusError.Refused, $"Collection {collection} has lost {missing} of its blobs. Publish it again.");
    }
}

/// <summary>A stable name for a collection that changes.</summary>
/// <param name="Id">Its id, from which its address follows.</param>
/// <param name="Name">Its owner's name for it, if any.</param>
/// <param name="CollectionId">What it shows.</param>
/// <param name="PreviousCollectionId">What it showed before its last move.</param>
public sealed record WalrusSite(ObjectId Id, string? Name, BlobId CollectionId, BlobId? PreviousCollectionId);
