using System.Buffers;
using System.Collections.Concurrent;
using Walrus.Client.Collections;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Publishing;

namespace Walrus.Sdk;

/// <summary>
/// Publishes one collection (collections 2). Planning hashes the files, finds what the network already has, and prices the rest.
/// Running stores the packs of the files, then those of the pages, then the root, and extends what it has reused.
/// </summary>
internal sealed class Publication
{
    private const int PacksAtOnce = 3;

    private readonly ClientParts _parts;
    private readonly PublishOptions _options;
    private readonly Prices _prices;
    private readonly Holdings _holdings;
    private readonly PublishState _state;
    private readonly CollectionLayout _layout;
    private readonly Need _need;
    private readonly uint _epochs;
    private readonly Epoch? _keptUntil;

    // The blobs of the previous version and of the state file that can be used again.
    private readonly Dictionary<BlobId, HoldingBody> _usable = [];
    private List<Pack> _filePacks = [];
    private ulong _renewalFee;
    private long _uploaded;
    private ulong _paid;

    private Publication(ClientParts parts, PublishOptions options, Prices prices, uint epochs, HashedFile[] files)
    {
        (_parts, _options, _prices, _epochs) = (parts, options, prices, epochs);
        _holdings = new Holdings(parts);
        _state = new PublishState(options.StateFile);
        _layout = new CollectionLayout(files, prices.Encoding.MaxBlobSize);
        _keptUntil = options.KeepFor is { } duration ? prices.EpochAfter(duration) : null;
        bool isKept = _keptUntil is not null;
        Epoch end = prices.Calendar.Current.Plus(epochs);
        _need = new Need(end, options.Permanent || isKept, parts.Account is not null) { WillBeKept = isKept };
    }

    public long FileCount { get; private set; }

    public long Size { get; private set; }

    /// <summary>The bytes that have to be sent.</summary>
    public long NewBytes { get; private set; }

    /// <summary>About what the new blobs cost, in FROST. The gateway pays that, unless a verifying client has an account.</summary>
    public ulong StoreCost { get; private set; }

    /// <summary>About what the account pays for extending reused blobs, and for keeping.</summary>
    public ulong AccountCost { get; private set; }

    public DateTimeOffset LastsUntil => _prices.Calendar.StartOf(_keptUntil ?? _need.End);

    public static async Task<Publication> PlanAsync(
        ClientParts parts, IEnumerable<CollectionFile> files, PublishOptions options, IProgress<long>? hashing,
        CancellationToken cancellationToken)
    {
        Prices prices = await Prices.GetAsync(parts.Gateway, cancellationToken).ConfigureAwait(false);
        uint epochs = EpochsOf(options, prices);
        int chunkBytes = CollectionLayout.ChunkBytes(prices.Encoding.MaxBlobSize);
        HashedFile[] hashed = await FileHashing.HashAsync(files, chunkBytes, hashing, cancellationToken).ConfigureAwait(false);
        Publication publication = new(parts, options, prices, epochs, hashed);
        return await GatewayConnection.TranslateAsync(publication.PlanAsync(cancellationToken)).ConfigureAwait(false);
    }

    /// <exception cref="WalrusException">The network failed or refused.</exception>
    /// <exception cref="IOException">A file cannot be read, or has changed.</exception>
    public async Task<PublishedCollection> RunAsync(CancellationToken cancellationToken)
    {
        if (AccountCost > 0)
            await _parts.Client.Account.RequireBalanceAsync(AccountCost, cancellationToken).ConfigureAwait(false);
        await StoreAllAsync(_filePacks, cancellationToken).ConfigureAwait(false);
        await StoreAllAsync(_layout.PackPages(), cancellationToken).ConfigureAwait(false);
        (ManifestRoot root, byte[] bytes) = _layout.WriteRoot();
        BlobId id = await StoreRootAsync(bytes, cancellationToken).ConfigureAwait(false);

        SizedBlob[] blobs = [.. root.Blobs.Select(static blob => new SizedBlob(blob.Id, blob.Size)), new SizedBlob(id, bytes.Length)];
        _paid += await _holdings.ExtendAsync(blobs, _need, cancellationToken).ConfigureAwait(false);
        _state.Finish(id);
        CollectionStatus status = _keptUntil is { } until
            ? await KeepAsync(blobs, until, cancellationToken).ConfigureAwait(false)
            : await _holdings.GetStatusAsync(blobs, cancellationToken).ConfigureAwait(false);
        Uri url = await _parts.Gateway.GetOriginAsync(id.ToString(), cancellationToken).ConfigureAwait(false);
        return new PublishedCollection(id, url, FileCount, Size, _uploaded, _paid, status);
    }

    private static uint EpochsOf(PublishOptions options, Prices prices)
    {
        WalrusClient.Validate(new StoreOptions { Name = options.Name, Epochs = options.Epochs, ExpiresOn = options.ExpiresOn });
        uint max = prices.Info.MaxEpochsAhead;
        uint epochs = options.ExpiresOn is { } date
            ? prices.Calendar.EpochsUntil(date, max)
            : options.Epochs ?? WalrusClient.UsualEpochs(prices.Calendar.Duration, max);
        return epochs >= 1 && epochs <= max
            ? epochs
            : throw new WalrusException(WalrusError.Refused, $"This network stores blobs for 1 to {max} epochs, not {epochs}.");
    }

    /// <summary>Lays everything out once, with each missing pack's digest in place of its blob id. That gives the exact sizes.</summary>
    private async Task<Publication> PlanAsync(CancellationToken cancellationToken)
    {
        if ((_options.Previous ?? _state.Collection) is { } previous)
            await ReuseAsync(previous, cancellationToken).ConfigureAwait(false);
        await FindUsableAsync(_state.Packs.Values, cancellationToken).ConfigureAwait(false);

        _filePacks = _layout.PackFiles();
        _filePacks.ForEach(PlaceForNow);
        List<Pack> pagePacks = _layout.PackPages();
        pagePacks.ForEach(PlaceForNow);
        (ManifestRoot root, byte[] bytes) = _layout.WriteRoot();
        pagePacks.ForEach(_layout.Remove);

        BlobId id = ChunkSource.IdOf(bytes, _prices.Encoding);
        HoldingsBody held = await _holdings.GetAsync([id], cancellationToken).ConfigureAwait(false);
        (FileCount, Size, _renewalFee) = (root.FileCount, root.Size, held.RenewalFee);
        foreach (ListedBlob blob in root.Blobs)
            AddPrice(blob.Size, _usable.GetValueOrDefault(blob.Id));
        AddPrice(bytes.Length, IsUsableRoot(held.Blobs[0]) ? held.Blobs[0] : null);
        return this;

        void PlaceForNow(Pack pack) => _layout.Place(pack, FindStored(pack) ?? new BlobId(pack.Digest));
    }

    private async Task ReuseAsync(BlobId previous, CancellationToken cancellationToken)
    {
        try
        {
            Manifest earlier = await new ChunkSource(_parts).OpenAsync(previous, cancellationToken).ConfigureAwait(false);
            List<Chunk> chunks =
                await earlier.ReadAllAsync(cancellationToken).SelectMany(static file => file.Chunks)
                    .ToListAsync(cancellationToken).ConfigureAwait(false);
            await FindUsableAsync(earlier.Root.Blobs.Select(static blob => blob.Id), cancellationToken).ConfigureAwait(false);
            _layout.Reuse(earlier.Root, chunks, _usable.Keys.ToHashSet());
        }
        catch (WalrusException gone) when (gone.Error is WalrusError.NotFound or WalrusError.PaymentRequired)
        {
            // An earlier version that has expired, or cannot be read for free, has nothing to offer. The price shows that.
        }
    }

    private async Task FindUsableAsync(IEnumerable<BlobId> blobs, CancellationToken cancellationToken)
    {
        foreach (HoldingBody blob in (await _holdings.GetAsync(blobs, cancellationToken).ConfigureAwait(false)).Blobs.Where(_need.IsUsable))
            _usable[blob.BlobId] = blob;
    }

    private BlobId? FindStored(Pack pack) =>
        _state.Packs.TryGetValue(pack.Digest, out BlobId blob) && _usable.ContainsKey(blob) ? blob : null;

    /// <summary>The account's list of collections, which protects shared blobs from deletion, has only roots that it owns.</summary>
    private bool IsUsableRoot(HoldingBody root) =>
        _need.IsUsable(root) && (!_need.HasAccount || _need.FindOwned(root) is not null || root.Kept is not null);

    private void AddPrice(long size, HoldingBody? usable)
    {
        NewBytes += usable is null ? size : 0;
        StoreCost += usable is null ? _prices.OfStore(size, _epochs) : 0;
        UInt128 own = _keptUntil is { } until
            ? KeepPlan.Estimate(size, usable, _need.End, until, _prices, _prices.KeepingWith(_renewalFee))
            : _prices.OfExtension(size, usable is null ? 0 : _need.MissingEpochs(usable));
        AccountCost = ulong.CreateSaturating(AccountCost + own);
    }

    private async Task StoreAllAsync(List<Pack> packs, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<Bytes32, BlobId> stored = [];
        ParallelOptions turns = new() { MaxDegreeOfParallelism = PacksAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(packs, turns, async (pack, stop) =>
            stored[pack.Digest] = FindStored(pack) ?? await StorePackAsync(pack, stop).ConfigureAwait(false)).ConfigureAwait(false);
        packs.ForEach(pack => _layout.Place(pack, stored[pack.Digest]));
    }

    private async Task<BlobId> StorePackAsync(Pack pack, CancellationToken cancellationToken)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(pack.Length);
        int offset = 0;
        foreach (Piece piece in pack.Pieces)
        {
            piece.Read(buffer.AsSpan(offset, piece.Length));
            offset += piece.Length;
        }

        BlobId blob =
            await StoreAsync(buffer.AsMemory(0, pack.Length), pack.Digest, isRoot: false, cancellationToken).ConfigureAwait(false);
        // After a failure, a request may still be reading the buffer.
        ArrayPool<byte>.Shared.Return(buffer);
        _state.AddPack(pack.Digest, blob);
        return blob;
    }

    private async Task<BlobId> StoreRootAsync(byte[] root, CancellationToken cancellationToken)
    {
        BlobId id = ChunkSource.IdOf(root, _prices.Encoding);
        if (IsUsableRoot(await _holdings.GetAsync(id, cancellationToken).ConfigureAwait(false)))
            return id;
        return await StoreAsync(root, Chunk.HashOf(root), isRoot: true, cancellationToken).ConfigureAwait(false) == id
            ? id
            : throw new WalrusException(WalrusError.VerificationFailed, $"The gateway stored another blob than the root {id}.");
    }

    /// <summary>The key follows from the content, so a store that was interrupted is not paid for again.</summary>
    private async Task<BlobId> StoreAsync(ReadOnlyMemory<byte> bytes, Bytes32 digest, bool isRoot, CancellationToken cancellationToken)
    {
        string owner = _parts.Account?.Address.ToString() ?? "gateway";
        StoreOptions options = new()
        {
            Name = _options.Name,
            ContentType = isRoot ? PublishedObjects.RootType : PublishedObjects.PartType,
            Epochs = _epochs,
            Permanent = _need.IsPermanent,
            IdempotencyKey = $"collection/{owner}/{(_need.IsPermanent ? "permanent" : "deletable")}/{digest}",
            IsVerbatim = true,
        };
        WalrusBlob blob = await _parts.Client.StoreAsync(bytes, options, cancellationToken).ConfigureAwait(false);
        HoldingBody holding = await _holdings.GetAsync(blob.BlobId, cancellationToken).ConfigureAwait(false);
        // The key may have found a copy that was given away since, or that ends too early.
        if (!(isRoot ? IsUsableRoot(holding) : _need.IsUsable(holding)))
            blob = await _parts.Client.StoreAsync(bytes, options with { IdempotencyKey = null }, cancellationToken).ConfigureAwait(false);

        Interlocked.Add(ref _paid, blob.Cost ?? _prices.OfStore(bytes.Length, _epochs));
        long uploaded = Interlocked.Add(ref _uploaded, bytes.Length);
        _options.Progress?.Report(new TransferProgress(IsUpload: true, uploaded, Math.Max(uploaded, NewBytes)));
        return blob.BlobId;
    }

    private async Task<CollectionStatus> KeepAsync(SizedBlob[] blobs, Epoch until, CancellationToken cancellationToken)
    {
        KeepPlan plan = await KeepPlan.CreateAsync(_parts, blobs, until, cancellationToken).ConfigureAwait(false);
        _paid += plan.Cost;
        return await plan.RunAsync(cancellationToken).ConfigureAwait(false);
    }
}
