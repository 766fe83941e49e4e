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
    /// The site does not expire earlier than before. A move never extends or funds the new collection, so that must already last as long.
    /// </remarks>
    /// <exception cref="WalrusException">
    /// The collection is not complete, the move would shorten the site's lifetime, or the account does not own the site.
    /// </exception>
    public Task<WalrusSite> MoveAsync(ObjectId site, BlobId collection, CancellationToken cancellationToken = default) =>
        MoveAsync(site, collection, allowShorter: false, cancellationToken);

    /// <summary>
    /// Points a site to another collection. If <paramref name="allowShorter"/> is true, the site expires with that collection, even if this
    /// is earlier than before. For an automatically renewed site, the result's <see cref="WalrusSite.Shortened"/> then has both dates.
    /// </summary>
    /// <exception cref="WalrusException">The move was rejected.</exception>
    public async Task<WalrusSite> MoveAsync(
        ObjectId site, BlobId collection, bool allowShorter, CancellationToken cancellationToken = default)
    {
        Lifespan lifespan = await RequireWholeAsync(collection, cancellationToken).ConfigureAwait(false);
        return await RepointAsync(site, collection, lifespan.End, allowShorter, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Moves a site to a collection that is known to be complete and to last until <paramref name="end"/>.</summary>
    internal async Task<WalrusSite> RepointAsync(
        ObjectId site, BlobId collection, Epoch end, bool allowShorter, CancellationToken cancellationToken)
    {
        WalrusSite current = await GetAsync(site, cancellationToken).ConfigureAwait(false);
        if (current.CollectionId == collection)
            return current;

        Lifespan? life = await new Lifespans(_parts).FindAsync(current.CollectionId, cancellationToken).ConfigureAwait(false);
        NetworkDetails network = await _parts.Gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false);
        var calendar = EpochCalendar.Of(network);
        if (!allowShorter && life is not null && life.End > end)
            throw Refuse(current, life, collection, end, calendar);

        SitePointer pointer = new(collection, current.CollectionId, network.Time, current.Name);
        await PointAsync(new TransactionBuilder(), site, pointer, cancellationToken).ConfigureAwait(false);
        return ToSite(site, pointer) with { Shortened = SiteShortening.Find(life, end, calendar) };
    }

    /// <summary>Moves a site back to its previous collection. A second rollback undoes the first.</summary>
    /// <inheritdoc cref="MoveAsync(ObjectId, BlobId, CancellationToken)"/>
    public Task<WalrusSite> RollBackAsync(ObjectId site, CancellationToken cancellationToken = default) =>
        RollBackAsync(site, allowShorter: false, cancellationToken);

    /// <summary>
    /// Moves a site back to its previous collection. If <paramref name="allowShorter"/> is true, the site may then expire earlier.
    /// </summary>
    /// <exception cref="WalrusException">The move was rejected.</exception>
    public async Task<WalrusSite> RollBackAsync(ObjectId site, bool allowShorter, CancellationToken cancellationToken = default)
    {
        WalrusSite current = await GetAsync(site, cancellationToken).ConfigureAwait(false);
        return await MoveAsync(site, current.RequirePrevious(), allowShorter, cancellationToken).ConfigureAwait(false);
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

    private static WalrusException Refuse(WalrusSite site, Lifespan life, BlobId collection, Epoch end, EpochCalendar calendar) => new(
        WalrusError.Refused,
        $"Site {site.Label} {(life.IsKept ? "is kept" : "lasts")} until {calendar.StartOf(life.End):u}, but collection {collection} "
        + $"expires on {calendar.StartOf(end):u}. First call Collections.KeepUntilAsync with epoch {life.End}"
        + $"{(life.IsKept ? "" : ", or Collections.ExtendAsync if the collection is yours")}, or pass allowShorter.");

    /// <summary>Gets the lifespan of a collection that a site is about to show.</summary>
    internal async Task<Lifespan> RequireWholeAsync(BlobId collection, CancellationToken cancellationToken)
    {
        IEnumerable<BlobId> blobs = await _parts.Client.Collections.ListBlobsAsync(collection, cancellationToken).ConfigureAwait(false);
        HoldingsBody holdings = await new Holdings(_parts).GetAsync(blobs, cancellationToken).ConfigureAwait(false);
        int missing = holdings.Blobs.Count(static blob => blob.EndEpoch is null);
        return Lifespan.Of(holdings.Blobs) ?? throw new WalrusException(
            WalrusError.Refused, $"Collection {collection} has lost {missing} of its blobs. Publish it again.");
    }
}
