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
/// Manages sites, which are stable addresses that the account can move from one collection to the next. The ledger offers no proof of where
/// a site points, so even a verifying client trusts the gateway for this.
/// </summary>
public sealed class WalrusSiteClient
{
    private readonly ClientDependencies _parts;

    internal WalrusSiteClient(ClientDependencies parts) => _parts = parts;

    private WalrusAccountClient Account => _parts.Client.Account;

    /// <summary>Creates a site that points to a collection. The site never expires, but its collections do.</summary>
    /// <param name="collection">The collection to serve.</param>
    /// <param name="name">The account's own name for the site: 1 to 63 lowercase letters, digits and inner hyphens.</param>
    public async Task<WalrusSite> CreateAsync(BlobId collection, string? name = null, CancellationToken cancellationToken = default)
    {
        if (name is not null && !SitePointer.IsName(name))
            throw new ArgumentException($"Invalid name '{name}': expected {SitePointer.NameForm}.", nameof(name));
        await RequireWholeAsync(collection, cancellationToken).ConfigureAwait(false);
        return await RegisterAsync(collection, name, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Creates a site for a collection that is known to be complete.</summary>
    internal async Task<WalrusSite> RegisterAsync(BlobId collection, string? name, CancellationToken cancellationToken)
    {
        Prices prices = await Prices.GetAsync(_parts.Gateway, cancellationToken).ConfigureAwait(false);

        // A random Merkle root gives each site a unique blob id. No content is ever stored under that id.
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

    /// <summary>Gets the preferred URL of a site at the gateway. It ends in a slash, and stays the same when the site moves.</summary>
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

    /// <summary>
    /// Points a site to another collection. The change applies to all visitors at once, but pages that are already open can load the old
    /// files for another day.
    /// </summary>
    /// <remarks>
    /// Renewal funds stay with the old collection. If an automatically renewed site now expires earlier, this is reported in the result's
    /// <see cref="WalrusSite.Shortened"/> and to <see cref="WalrusClientOptions.OnWarning"/>.
    /// </remarks>
    /// <exception cref="WalrusException">The collection is not complete, or the account does not own the site.</exception>
    public async Task<WalrusSite> MoveAsync(ObjectId site, BlobId collection, CancellationToken cancellationToken = default)
    {
        Lifespan lifespan = await RequireWholeAsync(collection, cancellationToken).ConfigureAwait(false);
        return await RepointAsync(site, collection, lifespan.End, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Moves a site to a collection that is known to be complete and to last until <paramref name="end"/>.</summary>
    internal async Task<WalrusSite> RepointAsync(ObjectId site, BlobId collection, Epoch end, CancellationToken cancellationToken)
    {
        WalrusSite current = await GetAsync(site, cancellationToken).ConfigureAwait(false);
        if (current.CollectionId == collection)
            return current;

        SiteShortening? shortened = await FindShorteningAsync(current, end, cancellationToken).ConfigureAwait(false);
        NetworkDetails network = await _parts.Gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false);
        SitePointer pointer = new(collection, current.CollectionId, network.Time, current.Name);
        await PointAsync(new TransactionBuilder(), site, pointer, cancellationToken).ConfigureAwait(false);
        WalrusSite moved = ToSite(site, pointer) with { Shortened = shortened };
        if (shortened is not null)
            Warn(moved, shortened);
        return moved;
    }

    /// <summary>
    /// Describes how a move would shorten the site's lifetime. Returns null if the site's renewal is not funded beyond
    /// <paramref name="end"/>.
    /// </summary>
    internal async Task<SiteShortening?> FindShorteningAsync(WalrusSite site, Epoch end, CancellationToken cancellationToken)
    {
        Epoch? keptEnd = await new Lifespans(_parts).FindKeptEndAsync(site, cancellationToken).ConfigureAwait(false);
        if (keptEnd is not { } previous || previous <= end)
            return null;

        var calendar = EpochCalendar.Of(await _parts.Gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false));
        DateTimeOffset previousDate = calendar.StartOf(previous);
        return new SiteShortening(previous, previousDate, end, calendar.StartOf(end)) { PreviousTimeLeft = previousDate - calendar.Now };
    }

    /// <summary>Moves a site back to its previous collection. A second rollback undoes the first.</summary>
    /// <inheritdoc cref="MoveAsync"/>
    public async Task<WalrusSite> RollBackAsync(ObjectId site, CancellationToken cancellationToken = default)
    {
        WalrusSite current = await GetAsync(site, cancellationToken).ConfigureAwait(false);
        return await MoveAsync(site, current.RequirePrevious(), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Permanently deletes a site. Its collections are not deleted.</summary>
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

    private void Warn(WalrusSite site, SiteShortening change)
    {
        _parts.Gateway.Warn(
            $"Site {site.Label} was kept until {change.PreviousEnd:u}, but now expires on {change.End:u}. To keep this version as long, "
            + $"call Collections.KeepUntilAsync with collection {site.CollectionId} and epoch {change.PreviousEndEpoch}.");
    }

    private async Task<Lifespan> RequireWholeAsync(BlobId collection, CancellationToken cancellationToken)
    {
        WalrusCollection open = await _parts.Client.Collections.OpenAsync(collection, cancellationToken).ConfigureAwait(false);
        HoldingsBody holdings = await new Holdings(_parts).GetAsync(open.Blobs, cancellationToken).ConfigureAwait(false);
        int missing = holdings.Blobs.Count(static blob => blob.EndEpoch is null);
        return Lifespan.Of(holdings.Blobs) ?? throw new WalrusException(
            WalrusError.Refused, $"Collection {collection} has lost {missing} of its blobs. Publish it again.");
    }
}
