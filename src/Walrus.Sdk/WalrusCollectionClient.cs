using System.Runtime.CompilerServices;
using Walrus.Client.Collections;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Sdk;

namespace Walrus;

/// <summary>
/// Publishes, reads, extends, funds and deletes collections, which are folders published under one id. They are public, unless the client
/// has an <see cref="WalrusClientOptions.Encryption"/> key.
/// </summary>
/// <example><code>
/// PublishedCollection published = await walrus.Collections.PublishAsync("dist");
/// WalrusCollection collection = await walrus.Collections.OpenAsync(published.Id);
/// byte[] page = await collection.ReadAllBytesAsync("index.html");
/// </code></example>
public sealed class WalrusCollectionClient
{
    private readonly ClientDependencies _parts;
    private readonly Holdings _holdings;

    internal WalrusCollectionClient(ClientDependencies parts) => (_parts, _holdings) = (parts, new Holdings(parts));

    internal Lifespans Lifespans => new(_parts);

    internal CollectionInventory Inventory => new(_parts);

    /// <summary>
    /// Publishes a folder, except for <c>.git</c>, <c>.env</c> and what its <c>.walrusignore</c> or <c>ws-resources.json</c> ignores.
    /// </summary>
    /// <exception cref="WalrusException">The network failed or rejected a request. A retry does not pay twice.</exception>
    /// <exception cref="IOException">A file cannot be read, has changed, contains a key, or links outside the folder.</exception>
    public Task<PublishedCollection> PublishAsync(
        string folder, PublishOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(folder);
        var scan = FolderScan.Of(folder, ignored: [], followsLinks: false);
        options ??= new();
        if (!options.AllowSecrets && scan.Files.Find(SecretContent.IsSecret) is { } secret)
            throw new FolderException($"'{secret.Path}' holds a secret key. Leave it out, or set AllowSecrets.", "Nothing was stored.");
        string? name = options.Name ?? (_parts.CollectionKey is null ? scan.Name : null);
        return PublishAsync(scan.Files, options with { Name = name }, cancellationToken);
    }

    /// <summary>Publishes files, given in any order.</summary>
    /// <exception cref="WalrusException">The network failed or rejected a request. A retry does not pay twice.</exception>
    /// <exception cref="ArgumentException">A path or a content type is invalid, or two paths are equal.</exception>
    /// <exception cref="IOException">A file has changed, or <c>_headers</c> contains a password.</exception>
    public async Task<PublishedCollection> PublishAsync(
        IEnumerable<CollectionFile> files, PublishOptions? options = null, CancellationToken cancellationToken = default)
    {
        Publication publication =
            await PlanAsync(files, options ?? new(), hashing: null, _parts.Gateway.Warn, cancellationToken).ConfigureAwait(false);
        return await publication.RunAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Opens a collection. Every byte that it returns is verified against the id, whatever the gateway does.</summary>
    /// <exception cref="WalrusException">There is no such collection, it is invalid, or the client lacks its key.</exception>
    public async Task<WalrusCollection> OpenAsync(BlobId id, CancellationToken cancellationToken = default)
    {
        ChunkSource source = new(_parts);
        return RequireKey(new WalrusCollection(await source.OpenAsync(id, cancellationToken).ConfigureAwait(false), source));
    }

    /// <summary>Gets the preferred URL of a collection at the gateway. It ends in a slash.</summary>
    public Task<Uri> GetUrlAsync(BlobId id, CancellationToken cancellationToken = default) =>
        _parts.Gateway.GetOriginAsync(id.ToString(), cancellationToken);

    /// <summary>
    /// Gets the lifetime of a collection or a single blob, and has the gateway check that enough nodes list each blob, but not that their
    /// disks are intact. With a trusted genesis, each blob's end epoch is verified, but not its funds or the result of that check.
    /// </summary>
    /// <exception cref="WalrusException">The id is unknown or has expired, or the gateway stays too busy for the check.</exception>
    public async Task<CollectionStatus> GetStatusAsync(BlobId id, CancellationToken cancellationToken = default)
    {
        SizedBlob[] blobs = await new ChunkSource(_parts).ListBlobsAsync(id, cancellationToken).ConfigureAwait(false);
        return await ProbeAsync(blobs, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Lists the root blobs of the account's unexpired collections. Automatically renewed collections are not listed, because they have no
    /// owner.
    /// </summary>
    /// <exception cref="InvalidOperationException">The client has no account.</exception>
    public async IAsyncEnumerable<WalrusBlob> ListAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var calendar = EpochCalendar.Of(await _parts.Gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false));
        IAsyncEnumerable<LedgerBlob> roots = _parts.Gateway.ListOwnedAsync("collections", _parts.Client.Account.Address, cancellationToken);
        await foreach (LedgerBlob root in roots.ConfigureAwait(false))
        {
            if (root.Storage.End > calendar.Current)
                yield return WalrusBlob.Of(root, calendar);
        }
    }

    /// <summary>Extends the account's collection, if necessary, so that it lasts until a date.</summary>
    public async Task<CollectionStatus> ExtendAsync(BlobId id, DateTimeOffset expiresOn, CancellationToken cancellationToken = default)
    {
        NetworkDetails network = await _parts.Gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false);
        Epoch end = network.Info.Epoch.Plus(EpochCalendar.Of(network).EpochsUntil(expiresOn, network.Info.MaxEpochsAhead));
        return await ExtendAsync(id, end, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Funds a collection, or a single blob, so that every gateway renews it. Nobody can delete it afterwards, or take the funds back.
    /// A later call adds only the missing funds. A blob is stored again if the account does not own a permanent copy of it.
    /// </summary>
    /// <param name="id">The collection or blob.</param>
    /// <param name="duration">How long from now the funds should last at the current price.</param>
    public async Task<CollectionStatus> KeepAsync(BlobId id, TimeSpan duration, CancellationToken cancellationToken = default)
    {
        Epoch end = await GetEpochAfterAsync(duration, cancellationToken).ConfigureAwait(false);
        return await KeepUntilAsync(id, end, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Like <see cref="KeepAsync"/>, but funds the collection until an epoch begins, for example to match an earlier version.
    /// </summary>
    /// <exception cref="WalrusException">The epoch has begun, the balance is too low, or the network failed.</exception>
    public async Task<CollectionStatus> KeepUntilAsync(BlobId id, Epoch end, CancellationToken cancellationToken = default)
    {
        KeepPlan plan = await PlanKeepingAsync(id, end, cancellationToken).ConfigureAwait(false);
        return await plan.RunAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Deletes the account's copy of a collection, except for blobs that its other collections use. Returns the number of blobs deleted.
    /// <see cref="WalrusClientOptions.OnWarning"/> receives the names of the files that stay readable.
    /// </summary>
    /// <exception cref="WalrusException">The account has no deletable copy, or one of its sites points to the collection.</exception>
    public async Task<int> DeleteAsync(BlobId id, CancellationToken cancellationToken = default)
    {
        DeletedCollection deleted = await DeleteAndReportAsync(id, _parts.Gateway.Warn, cancellationToken).ConfigureAwait(false);
        if (deleted.DescribeSurvivors() is { } survivors)
            _parts.Gateway.Warn(survivors);
        return deleted.Copies;
    }

    /// <summary>
    /// Gets the status, and opens the collection unless the id is that of a single blob. It needs no key, but rejects a wrong one.
    /// </summary>
    internal async Task<(CollectionStatus Status, WalrusCollection? Collection)> InspectAsync(
        BlobId id, CancellationToken cancellationToken)
    {
        ChunkSource source = new(_parts);
        (SizedBlob[] blobs, Manifest? manifest) = await source.InspectAsync(id, cancellationToken).ConfigureAwait(false);
        WalrusCollection? collection = manifest is null ? null : new(manifest, source);
        if (collection is not null && _parts.CollectionKey is not null)
            RequireKey(collection);
        return (await ProbeAsync(blobs, cancellationToken).ConfigureAwait(false), collection);
    }

    /// <summary>Lists the blobs of a collection, with the root last. It needs no key.</summary>
    internal async Task<IEnumerable<BlobId>> ListBlobsAsync(BlobId id, CancellationToken cancellationToken) =>
        (await new ChunkSource(_parts).OpenAsync(id, cancellationToken).ConfigureAwait(false)).Blobs;

    /// <exception cref="WalrusException">The collection is private, and the client has no key or another one.</exception>
    internal WalrusCollection RequireKey(WalrusCollection collection)
    {
        if (!collection.IsLocked)
            return collection;
        bool hasKey = _parts.CollectionKey is not null;
        string problem = hasKey ? "was encrypted with another key" : "is private. Reading it needs its encryption key";
        PrivateCollectionException cause = new($"Collection {collection.Id} {problem}.");
        throw new WalrusException(WalrusError.DecryptionFailed, cause.Message, cause);
    }

    internal Task<DeletedCollection> DeleteAndReportAsync(BlobId id, Action<string> warn, CancellationToken cancellationToken) =>
        new CollectionDeletion(_parts, id, warn).RunAsync(cancellationToken);

    /// <summary>Hashes the files and estimates the cost, without paying for anything.</summary>
    internal Task<Publication> PlanAsync(
        IEnumerable<CollectionFile> files, PublishOptions options, IProgress<long>? hashing, Action<string> warn,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(files);
        if (options.Public && _parts.CollectionKey is not null)
            throw new ArgumentException("A public collection needs a client that has no Encryption.", nameof(options));
        if (options is { KeepFor: not null, KeepUntil: not null })
            throw new ArgumentException("Set only one of KeepFor and KeepUntil.", nameof(options));
        if (options.KeepFor is not null || options.KeepUntil is not null)
            _ = _parts.Client.Account;
        return Publication.PlanAsync(_parts, files, options, hashing, warn, cancellationToken);
    }

    /// <summary>Returns the first of these blobs that is not full, or null if there is none.</summary>
    internal async Task<HoldingBody?> FindColumnBlobAsync(IEnumerable<BlobId> blobs, CancellationToken cancellationToken)
    {
        HoldingsBody holdings = await _holdings.GetAsync(blobs, cancellationToken).ConfigureAwait(false);
        return Array.Find(holdings.Blobs, static blob => blob.GetEncoding() != EncodingType.RS2);
    }

    internal async Task<Epoch> GetEpochAfterAsync(TimeSpan duration, CancellationToken cancellationToken) =>
        (await Prices.GetAsync(_parts.Gateway, cancellationToken).ConfigureAwait(false)).EpochAfter(duration);

    internal async Task<KeepPlan> PlanKeepingAsync(BlobId id, Epoch end, CancellationToken cancellationToken)
    {
        SizedBlob[] blobs = await new ChunkSource(_parts).ListBlobsAsync(id, cancellationToken).ConfigureAwait(false);
        Prices prices = await Prices.GetAsync(_parts.Gateway, cancellationToken).ConfigureAwait(false);
        return await KeepPlan.CreateAsync(_parts, blobs, prices.RequireFuture(end), cancellationToken).ConfigureAwait(false);
    }

    internal async Task<CollectionStatus> ExtendAsync(BlobId id, Epoch end, CancellationToken cancellationToken)
    {
        SizedBlob[] blobs = await new ChunkSource(_parts).ListBlobsAsync(id, cancellationToken).ConfigureAwait(false);
        _ = _parts.Client.Account;
        await _holdings.ExtendAsync(blobs, new Need(end, IsPermanent: false, HasAccount: true), cancellationToken).ConfigureAwait(false);
        return await _holdings.GetStatusAsync(blobs, cancellationToken).ConfigureAwait(false);
    }

    private Task<CollectionStatus> ProbeAsync(SizedBlob[] blobs, CancellationToken cancellationToken) =>
        new Holdings(_parts) { Probes = true, RequiresProbes = true }.GetStatusAsync(blobs, cancellationToken);
}

/// <summary>A file to publish.</summary>
/// <param name="Path">The path in the collection, with <c>/</c> as the separator.</param>
/// <param name="Open">Opens the content as a seekable stream, which the client disposes. It is called more than once.</param>
/// <param name="ContentType">The media type. The default is based on the extension.</param>
public sealed record CollectionFile(string Path, Func<Stream> Open, string? ContentType = null)
{
    /// <summary>Creates a file from a byte array.</summary>
    public static CollectionFile FromBytes(string path, byte[] content) => new(path, () => new MemoryStream(content, writable: false));
}

/// <summary>Options for publishing a collection.</summary>
public sealed record PublishOptions
{
    /// <summary>A public name for lists and the dashboard. The default is the folder's name, or none if it is private.</summary>
    public string? Name { get; init; }

    /// <summary>
    /// Publishes in the clear although an earlier version is private, or may be. Without this, a client that has no key refuses to.
    /// </summary>
    public bool Public { get; init; }

    /// <inheritdoc cref="StoreOptions.ExpiresOn"/>
    public DateTimeOffset? ExpiresOn { get; init; }

    /// <inheritdoc cref="StoreOptions.Epochs"/>
    public uint? Epochs { get; init; }

    /// <inheritdoc cref="StoreOptions.Permanent"/>
    public bool Permanent { get; init; }

    /// <summary>
    /// Also funds the collection's automatic renewal for this duration, as <see cref="WalrusCollectionClient.KeepAsync"/> does.
    /// </summary>
    public TimeSpan? KeepFor { get; init; }

    /// <summary>Also funds the collection's automatic renewal until this epoch begins. Set either this or <see cref="KeepFor"/>.</summary>
    public Epoch? KeepUntil { get; init; }

    /// <summary>
    /// The encoding of the blobs that hold the files. The encoding affects the collection's id. The default is the previous version's
    /// encoding, or <see cref="EncodingType.RS2"/> if there is no previous version. <see cref="StoreOptions.Encoding"/> compares them.
    /// </summary>
    public EncodingType? Encoding { get; init; }

    /// <summary>Publishes a folder even if it holds secret keys, which anyone can then read.</summary>
    public bool AllowSecrets { get; init; }

    /// <summary>
    /// Whether to reuse packs that contain removed or changed files. An update then uploads less data, but the old files remain readable.
    /// </summary>
    public bool AllowLeftovers { get; init; }

    /// <summary>An earlier version of the collection. Unchanged content is downloaded to verify it, but is not stored again.</summary>
    public BlobId? Previous { get; init; }

    /// <summary>
    /// A file in which the client records its progress, and finally the collection's id. A later call with the same file resumes an
    /// interrupted call, or uses the recorded collection as its <see cref="Previous"/>.
    /// </summary>
    public string? StateFile { get; init; }

    /// <summary>Receives the number of bytes stored so far, and the total to store.</summary>
    public IProgress<TransferProgress>? Progress { get; init; }

    /// <summary>The collection that a site shows now, if the new version is to replace it.</summary>
    internal BlobId? Replaces { get; init; }

    /// <summary>Whether the caller knows, apart from the state file, that the folder has held a private collection.</summary>
    internal bool IsOfPrivateFolder { get; init; }
}

/// <summary>The result of publishing.</summary>
/// <param name="Id">The collection's id, which commits to every path and byte.</param>
/// <param name="Url">The preferred URL at the gateway. It ends in a slash. A private collection is not served there.</param>
/// <param name="FileCount">The number of files.</param>
/// <param name="Size">The total size of the files, in bytes.</param>
/// <param name="UploadedBytes">The number of bytes that were uploaded.</param>
/// <param name="Cost">The total that the gateway and the account paid, in FROST, including the funds for renewals.</param>
/// <param name="Status">The collection's lifetime.</param>
public sealed record PublishedCollection(
    BlobId Id, Uri Url, long FileCount, long Size, long UploadedBytes, ulong Cost, CollectionStatus Status)
{
    /// <summary>The encoding of the blobs that hold the files.</summary>
    public EncodingType Encoding { get; init; } = EncodingType.RS2;

    /// <summary>The digest of the paths and their hashes, in lowercase hex. Unlike the id, it depends on nothing but the files.</summary>
    public string ContentDigest { get; init; } = "";
}

/// <summary>The lifetime of a collection, which ends when its first blob expires.</summary>
/// <param name="Blobs">The number of blobs, including the root.</param>
/// <param name="MissingBlobs">The number of blobs that have expired or were deleted.</param>
/// <param name="EndEpoch">
/// The first blob expires when this epoch begins, unless it is renewed. If a blob is missing, this is the current epoch.
/// </param>
/// <param name="ExpiresOn">The earliest start of that epoch.</param>
/// <param name="IsPermanent">True if no blob can be deleted before that epoch.</param>
/// <param name="Kept">The funds for renewals, or null unless every blob is renewed automatically.</param>
public sealed record CollectionStatus(
    int Blobs, int MissingBlobs, Epoch EndEpoch, DateTimeOffset ExpiresOn, bool IsPermanent, KeptStatus? Kept)
{
    /// <summary>
    /// The number of blobs that are paid for, but that too few nodes list now. <see cref="WalrusCollectionClient.GetStatusAsync"/>
    /// checks this.
    /// </summary>
    public int UnreadableBlobs { get; init; }
}

/// <summary>The funds from which gateways renew a collection.</summary>
/// <param name="Funds">The remaining funds of all blobs, in FROST.</param>
/// <param name="EndEpoch">At today's price, the first blob runs out of funds and expires when this epoch begins.</param>
/// <param name="Until">The earliest start of that epoch.</param>
/// <param name="IsRunningLow">Whether the funds run out within the network's maximum storage period.</param>
public sealed record KeptStatus(ulong Funds, Epoch EndEpoch, DateTimeOffset Until, bool IsRunningLow);
