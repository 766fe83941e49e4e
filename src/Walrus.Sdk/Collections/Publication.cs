using System.Buffers;
using System.Collections.Concurrent;
using Walrus.Client.Collections;
using Walrus.Client.Json;
using Walrus.Client.Storing;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Ledger.Publishing;

namespace Walrus.Sdk;

/// <summary>
/// Publishes one collection (collections 2). Planning hashes the files, finds the blobs that the network already has, and prices the rest.
/// Running stores the file packs, then the page packs, then the root, and extends the reused blobs.
/// </summary>
internal sealed class Publication
{
    private const int PacksAtOnce = 3, VerifiedAtOnce = 16 << 20;

    // Computing a blob id uses all processors and a lot of memory, so only one runs at a time.
    private static readonly SemaphoreSlim Encoder = new(1, 1);

    private readonly ClientDependencies _parts;
    private readonly PublishOptions _options;
    private readonly Prices _prices;
    private readonly Holdings _holdings, _probed;
    private readonly PublishState _state;
    private readonly CollectionLayout _layout;
    private readonly Need _need;
    private readonly uint _epochs;
    private readonly Epoch? _keptUntil;

    // The reusable blobs from the previous version and from the state file.
    private readonly Dictionary<BlobId, HoldingBody> _usable = [];
    private List<Pack> _filePacks = [];
    private ulong _renewalFee;
    private long _uploaded;
    private ulong _paid;

    private Publication(
        ClientDependencies parts, PublishOptions options, Prices prices, uint epochs, PublishState state, CollectionLayout layout)
    {
        (_parts, _options, _prices, _state) = (parts, options, prices, state);
        _holdings = new Holdings(parts);
        _probed = new Holdings(parts) { Probes = true };
        Encoding = options.Encoding ?? _state.Encoding ?? EncodingType.RS2;
        _layout = layout;
        _keptUntil = KeptEndOf(options, prices);
        bool isKept = _keptUntil is not null;
        // Without an account, the packs of an interrupted run cannot be extended, so this run keeps their end epoch.
        Epoch now = prices.Calendar.Current;
        Epoch end = parts.Account is null && _state.End > now ? _state.End.Value : now.Plus(epochs);
        _epochs = end.Value - now.Value;
        _need = new Need(end, options.Permanent || isKept, parts.Account is not null) { WillBeKept = isKept };
    }

    /// <summary>
    /// The encoding of the blobs that hold the files' content. The blobs of the manifest (its root and its pages) always use the full
    /// encoding.
    /// </summary>
    public EncodingType Encoding { get; private set; }

    public long FileCount { get; private set; }

    public long Size { get; private set; }

    public bool IsPrivate => _layout.Key is not null;

    public Bytes32 Digest { get; private init; }

    /// <summary>The number of bytes to upload.</summary>
    public long NewBytes { get; private set; }

    /// <summary>About how many fewer bytes would be uploaded if leftovers were allowed.</summary>
    public long LeftoversWouldSave { get; private set; }

    /// <summary>The estimated cost of the new blobs, in FROST. The gateway pays it, unless a verifying client has an account.</summary>
    public ulong StoreCost { get; private set; }

    /// <summary>The estimated cost to the account of extending reused blobs and of keeping the collection.</summary>
    public ulong AccountCost { get; private set; }

    /// <summary>The planned end epoch of the first blob to expire, including funded renewals.</summary>
    public Epoch End { get; private set; } = new(uint.MaxValue);

    public DateTimeOffset LastsUntil => _prices.Calendar.StartOf(End);

    public static async Task<Publication> PlanAsync(
        ClientDependencies parts, IEnumerable<CollectionFile> files, PublishOptions options, IProgress<long>? hashing,
        Action<string> warn, CancellationToken cancellationToken)
    {
        CollectionFile[] sorted = FileHashing.Sort(files);
        await Task.Run(() => PublishChecks.Run(sorted, warn, cancellationToken), cancellationToken).ConfigureAwait(false);
        Prices prices = await Prices.GetAsync(parts.Gateway, cancellationToken).ConfigureAwait(false);
        uint epochs = EpochsOf(options, prices);
        PublishState state = new(options.StateFile, epochs);
        CollectionKey? key = parts.CollectionKey;
        if (key is null && !options.Public)
            await PrivacyGuard.RequireNonePrivateAsync(parts, options, state, cancellationToken).ConfigureAwait(false);
        if (prices.Info.ReadPrice > 0)
            warn("Reads have a price on this network, and browsers cannot pay it. Only clients that pay can read these files.");

        GatewayLimits limits = await GatewayLimits.GetAsync(parts, cancellationToken).ConfigureAwait(false);
        long maxBlobSize = Math.Min(prices.Encoding.MaxBlobSize, limits.PackBytes);
        int chunkBytes = CollectionLayout.ChunkBytes(maxBlobSize);
        HashedFile[] hashed = await FileHashing.HashAsync(sorted, chunkBytes, key, hashing, cancellationToken).ConfigureAwait(false);
        CollectionLayout layout = new(hashed, maxBlobSize) { AllowsLeftovers = options.AllowLeftovers, Key = key };
        Bytes32 digest = ContentDigest.Of(hashed.Select(static file => (file.Path, file.Hash)));
        Publication publication = new(parts, options, prices, epochs, state, layout) { Digest = digest };
        return await GatewayConnection.TranslateAsync(publication.PlanAsync(limits, warn, cancellationToken)).ConfigureAwait(false);
    }

    /// <exception cref="WalrusException">The network failed or rejected a request.</exception>
    /// <exception cref="IOException">A file cannot be read, or has changed.</exception>
    public async Task<PublishedCollection> RunAsync(CancellationToken cancellationToken)
    {
        if (AccountCost > 0)
            await _parts.Client.Account.RequireBalanceAsync(AccountCost, cancellationToken).ConfigureAwait(false);
        _state.Begin(_need.End, IsPrivate);
        await StoreAllAsync(_filePacks, Encoding, cancellationToken).ConfigureAwait(false);
        await StoreAllAsync(_layout.PackPages(), EncodingType.RS2, cancellationToken).ConfigureAwait(false);
        (ManifestRoot root, byte[] bytes) = _layout.WriteRoot();
        BlobId id = await StoreAsync(bytes, Chunk.HashOf(bytes), EncodingType.RS2, isRoot: true, cancellationToken).ConfigureAwait(false);

        SizedBlob[] blobs = [.. root.Blobs.Select(static blob => new SizedBlob(blob.Id, blob.Size)), new SizedBlob(id, bytes.Length)];
        _paid += await _holdings.ExtendAsync(blobs, _need, cancellationToken).ConfigureAwait(false);
        _state.Finish(id, Encoding, IsPrivate);
        CollectionStatus status = _keptUntil is { } until
            ? await KeepAsync(blobs, until, cancellationToken).ConfigureAwait(false)
            : await _holdings.GetStatusAsync(blobs, cancellationToken).ConfigureAwait(false);
        Uri url = await _parts.Gateway.GetOriginAsync(id.ToString(), cancellationToken).ConfigureAwait(false);
        return new PublishedCollection(id, url, FileCount, Size, _uploaded, _paid, status)
        {
            Encoding = Encoding,
            ContentDigest = Digest.ToString(),
        };
    }

    private static Epoch? KeptEndOf(PublishOptions options, Prices prices) => options switch
    {
        { KeepFor: { } duration } => prices.EpochAfter(duration),
        { KeepUntil: { } end } => prices.RequireFuture(end),
        _ => null,
    };

    private static uint EpochsOf(PublishOptions options, Prices prices)
    {
        EncodingType encoding = options.Encoding ?? EncodingType.RS2;
        WalrusClient.Validate(new() { Name = options.Name, Epochs = options.Epochs, ExpiresOn = options.ExpiresOn, Encoding = encoding });
        uint max = prices.Info.MaxEpochsAhead;
        uint epochs = options.ExpiresOn is { } date
            ? prices.Calendar.EpochsUntil(date, max)
            : options.Epochs ?? StoreOrder.UsualEpochs(prices.Calendar.Duration, max);
        return epochs >= 1 && epochs <= max
            ? epochs
            : throw new WalrusException(WalrusError.Refused, $"This network stores blobs for 1 to {max} epochs, not {epochs}.");
    }

    /// <summary>Computes exact sizes with a trial layout, in which each missing pack's digest stands in for its blob id.</summary>
    private async Task<Publication> PlanAsync(GatewayLimits limits, Action<string> warn, CancellationToken cancellationToken)
    {
        if ((_options.Previous ?? _state.Collection) is { } previous)
            await ReuseAsync(previous, warn, cancellationToken).ConfigureAwait(false);
        limits.RequireSupported(Encoding);
        await FindUsableAsync(_state.Packs.Values, cancellationToken).ConfigureAwait(false);

        _filePacks = _layout.PackFiles();
        HashSet<BlobId> newFilePacks = [.. _filePacks.Select(pack => PlaceForNow(pack, Encoding))];
        List<Pack> pagePacks = _layout.PackPages();
        pagePacks.ForEach(pack => PlaceForNow(pack, EncodingType.RS2));
        (ManifestRoot root, byte[] bytes) = _layout.WriteRoot();
        pagePacks.ForEach(_layout.Remove);
        limits.RequireAccepted([bytes.Length, .. _filePacks.Concat(pagePacks).Select(static pack => pack.Length)]);
        limits.RequireServed([bytes.Length, .. root.Blobs.Select(static blob => blob.Size)]);

        BlobId id = ChunkSource.IdOf(bytes, _prices.Encoding);
        HoldingsBody held = await _probed.GetAsync([id], cancellationToken).ConfigureAwait(false);
        (FileCount, Size, _renewalFee) = (root.FileCount, root.Size, held.RenewalFee);
        foreach (ListedBlob blob in root.Blobs)
        {
            if (_usable.TryGetValue(blob.Id, out HoldingBody? usable))
                PlanReuse(blob.Size, usable);
            else
                PlanStore(blob.Size, newFilePacks.Contains(blob.Id) ? Encoding : EncodingType.RS2);
        }

        if (IsUsableRoot(held.Blobs[0]) && IsReadable(held.Blobs[0]))
            PlanReuse(bytes.Length, held.Blobs[0]);
        else
            PlanStore(bytes.Length, EncodingType.RS2);
        return this;

        BlobId PlaceForNow(Pack pack, EncodingType encoding)
        {
            BlobId blob = FindStored(pack, encoding) ?? new BlobId(pack.Digest);
            _layout.Place(pack, blob);
            return blob;
        }
    }

    private async Task ReuseAsync(BlobId previous, Action<string> warn, CancellationToken cancellationToken)
    {
        bool knowsEncoding = (_options.Encoding ?? _state.Encoding) is not null;
        try
        {
            ChunkSource source = new(_parts);
            Manifest earlier = await source.OpenAsync(previous, cancellationToken).ConfigureAwait(false);
            // A gateway that was behind may have told the guard that there is no such version.
            if (earlier.Root.IsPrivate && !IsPrivate && !_options.Public)
                throw PrivacyGuard.RefuseAfter(previous);
            HashSet<BlobId> usable = await SelectPacksAsync(earlier.Root, cancellationToken).ConfigureAwait(false);
            knowsEncoding = true;
            if (earlier.IsLocked || earlier.Root.IsPrivate != IsPrivate)
                warn($"Everything counts as new, because the previous version {DescribeOtherKind(earlier.Root)}.");
            else
                await ReusePacksAsync(earlier, source, usable, warn, cancellationToken).ConfigureAwait(false);
        }
        catch (WalrusException ex) when (ex is { IsTransient: true, LacksSlivers: false } && !knowsEncoding)
        {
            // Do not fall back to the full encoding here. If the collection was compact, that would triple its cost.
            string advice = "The previous version's encoding is unknown. Try again, or specify the encoding.";
            throw new WalrusException(ex.Error, $"{advice} {ex.Message}", ex);
        }
        catch (Exception ex) when (ex is WalrusException { InnerException: not PrivateCollectionException } or InvalidManifestException)
        {
            warn($"Everything counts as new, because the previous version is not used. {ex.Message}");
        }
    }

    private string DescribeOtherKind(ManifestRoot earlier) =>
        !earlier.IsPrivate ? "is public" : IsPrivate ? "has another key" : "is private";

    private async Task ReusePacksAsync(
        Manifest earlier, ChunkSource source, HashSet<BlobId> usable, Action<string> warn, CancellationToken cancellationToken)
    {
        IAsyncEnumerable<Chunk> listed = earlier.ReadAllAsync(cancellationToken).SelectMany(static file => file.Chunks);
        List<Chunk> chunks = await listed.ToListAsync(cancellationToken).ConfigureAwait(false);
        Chunk[] most = _layout.FindReusable(earlier.Root, chunks, usable, allowsLeftovers: true);
        Chunk[] reusable = _options.AllowLeftovers ? most : _layout.FindReusable(earlier.Root, chunks, usable, allowsLeftovers: false);

        // Verify the chunks unless the state file records this collection. Anyone can send the account a collection or a site, and its
        // manifest may list a known hash for different bytes.
        if (earlier.Id != _state.Collection)
            await VerifyAsync(earlier.Root, source, reusable, cancellationToken).ConfigureAwait(false);
        _layout.Reuse(earlier.Root, reusable, usable);
        LeftoversWouldSave = Math.Max(most.Sum(static chunk => (long)chunk.Length) - reusable.Sum(static chunk => (long)chunk.Length), 0);
        if (_options.AllowLeftovers && _need.IsPermanent)
            warn("Leftovers of removed or changed files become permanent with this version.");
    }

    /// <summary>
    /// Returns the packs of the collection's previous version that are still usable and have the right encoding. If the options specify no
    /// encoding, first sets <c>Encoding</c> to match the previous version.
    /// </summary>
    private async Task<HashSet<BlobId>> SelectPacksAsync(ManifestRoot earlier, CancellationToken cancellationToken)
    {
        HoldingBody[] packs = await FindUsableAsync(earlier.Blobs.Select(static blob => blob.Id), cancellationToken).ConfigureAwait(false);
        EncodingType[] known = [.. packs.Where(static pack => pack.EndEpoch is not null).Select(static pack => pack.GetEncoding())];
        if (_options.Encoding is null && known.Length > 0)
            Encoding = EncodingSizes.WeakestFirst.First(known.Contains);

        HashSet<BlobId> pagePacks = [.. PageRef.PlacesOf(earlier.Pages).Select(static page => page.Blob)];
        return [.. _usable.Values.Where(HasWantedEncoding).Select(static pack => pack.BlobId)];

        bool HasWantedEncoding(HoldingBody pack) => pack.GetEncoding() == (pagePacks.Contains(pack.BlobId) ? EncodingType.RS2 : Encoding);
    }

    private static async Task VerifyAsync(ManifestRoot root, ChunkSource source, Chunk[] chunks, CancellationToken cancellationToken)
    {
        long total = 0;
        foreach (Chunk[] batch in chunks.GroupBy(chunk => (total += chunk.Length) / VerifiedAtOnce, static (_, some) => some.ToArray()))
        {
            ReadOnlyMemory<byte>[] fetched = await source.FetchAsync(batch, cancellationToken).ConfigureAwait(false);
            foreach ((Chunk chunk, ReadOnlyMemory<byte> bytes) in batch.Zip(fetched))
                _ = root.Open(chunk, bytes);
        }
    }

    /// <summary>Asks the gateway for the status of each blob, and records which blobs are usable. Returns every blob's status.</summary>
    private async Task<HoldingBody[]> FindUsableAsync(IEnumerable<BlobId> blobs, CancellationToken cancellationToken)
    {
        HoldingBody[] holdings = (await _probed.GetAsync(blobs, cancellationToken).ConfigureAwait(false)).Blobs;
        foreach (HoldingBody blob in holdings.Where(_need.IsUsable).Where(IsReadable))
            _usable[blob.BlobId] = blob;
        return holdings;
    }

    /// <summary>
    /// Returns false if the nodes have lost a blob. A ledger that was restored from a backup may list blobs that the nodes have deleted.
    /// </summary>
    private static bool IsReadable(HoldingBody blob) => blob.Unreadable is not true;

    private BlobId? FindStored(Pack pack, EncodingType encoding) =>
        _state.Packs.TryGetValue((pack.Digest, encoding), out BlobId blob) && _usable.ContainsKey(blob) ? blob : null;

    /// <summary>
    /// Whether an existing root blob can be reused. The account needs its own copy or an automatically renewed copy, because deleting a
    /// collection preserves common blobs only if another collection of the same account uses them.
    /// </summary>
    private bool IsUsableRoot(HoldingBody root) =>
        _need.IsUsable(root) && (!_need.HasAccount || _need.FindOwned(root) is not null || root.Kept is not null);

    private void PlanStore(long size, EncodingType encoding)
    {
        NewBytes += size;
        StoreCost += _prices.OfStore(size, _epochs, encoding);
        UInt128 cost = _keptUntil is { } until
            ? KeepPlan.EstimateNew(size, encoding, _need.End, until, _prices, _prices.KeepingWith(_renewalFee))
            : 0;
        AddToPlan(cost, _need.End);
    }

    private void PlanReuse(long size, HoldingBody usable)
    {
        UInt128 cost = _keptUntil is { } until
            ? KeepPlan.Estimate(size, usable, until, _prices, _prices.KeepingWith(_renewalFee))
            : _prices.OfExtension(size, _need.MissingEpochs(usable), usable.GetEncoding());
        AddToPlan(cost, Lifespan.EndOf(usable));
    }

    private void AddToPlan(UInt128 accountCost, Epoch stored)
    {
        AccountCost = ulong.CreateSaturating(AccountCost + accountCost);
        Epoch wanted = _keptUntil ?? _need.End;
        End = new Epoch(Math.Min(End.Value, Math.Max(stored.Value, wanted.Value)));
    }

    private async Task StoreAllAsync(List<Pack> packs, EncodingType encoding, CancellationToken cancellationToken)
    {
        ConcurrentDictionary<Bytes32, BlobId> stored = [];
        ParallelOptions turns = new() { MaxDegreeOfParallelism = PacksAtOnce, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(packs, turns, async (pack, stop) =>
            stored[pack.Digest] = FindStored(pack, encoding) ?? await StorePackAsync(pack, encoding, stop).ConfigureAwait(false))
            .ConfigureAwait(false);
        packs.ForEach(pack => _layout.Place(pack, stored[pack.Digest]));
    }

    private async Task<BlobId> StorePackAsync(Pack pack, EncodingType encoding, CancellationToken cancellationToken)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(pack.Length);
        int offset = 0;
        foreach (Piece piece in pack.Pieces)
        {
            piece.Read(buffer.AsSpan(offset, piece.Length));
            offset += piece.Length;
        }

        ReadOnlyMemory<byte> bytes = buffer.AsMemory(0, pack.Length);
        BlobId blob = await StoreAsync(bytes, pack.Digest, encoding, isRoot: false, cancellationToken).ConfigureAwait(false);
        // The buffer is returned only on success. After a failure, a request may still be reading it.
        ArrayPool<byte>.Shared.Return(buffer);
        _state.AddPack(pack.Digest, encoding, blob);
        return blob;
    }

    /// <summary>
    /// Stores a blob. The client computes the id itself, because otherwise a gateway could choose what the manifest points to.
    /// </summary>
    private async Task<BlobId> StoreAsync(
        ReadOnlyMemory<byte> bytes, Bytes32 digest, EncodingType encoding, bool isRoot, CancellationToken cancellationToken)
    {
        BlobId id = await ComputeIdAsync(bytes, encoding, cancellationToken).ConfigureAwait(false);
        HoldingBody holding = await _probed.GetAsync(id, cancellationToken).ConfigureAwait(false);
        if (IsUsable() && IsReadable(holding))
            return id;

        // The gateway reuses an existing blob object if the idempotency key matches, so the content is paid for only once. If that object
        // is unsuitable, for example deletable instead of permanent, a suffix forces a new one.
        string suffix = holding.EndEpoch is null || IsUsable() ? "" : $"/{_need.End}";
        StoreOptions options = new()
        {
            Name = _options.Name,
            ContentType = isRoot ? PublishedObjects.RootType : PublishedObjects.PartType,
            Epochs = _epochs,
            Permanent = _need.IsPermanent,
            Encoding = encoding,
            IdempotencyKey = KeyOf(digest, encoding) + suffix,
            IsVerbatim = true,
        };
        await SendAsync(options).ConfigureAwait(false);
        if (!IsUsable() || !IsReadable(holding))
            await SendAsync(options with { IdempotencyKey = null }).ConfigureAwait(false);

        long uploaded = Interlocked.Add(ref _uploaded, bytes.Length);
        _options.Progress?.Report(new TransferProgress(IsUpload: true, uploaded, Math.Max(uploaded, NewBytes)));
        return id;

        bool IsUsable() => isRoot ? IsUsableRoot(holding) : _need.IsUsable(holding);

        async Task SendAsync(StoreOptions how)
        {
            WalrusBlob blob = await _parts.Client.StoreAsync(bytes, how, cancellationToken).ConfigureAwait(false);
            if (blob.BlobId != id)
                throw new WalrusException(WalrusError.VerificationFailed, $"The gateway stored blob {blob.BlobId} instead of {id}.");
            Interlocked.Add(ref _paid, blob.Cost ?? _prices.OfStore(bytes.Length, _epochs, encoding));
            holding = await _probed.GetAsync(id, cancellationToken).ConfigureAwait(false);
        }
    }

    private string KeyOf(Bytes32 digest, EncodingType encoding)
    {
        string owner = _parts.Account?.Address.ToString() ?? "gateway";
        string kind = _need.IsPermanent ? "permanent" : "deletable";
        return $"collection/{owner}/{kind}/{(encoding == EncodingType.RS2 ? "" : $"{encoding.ToName()}/")}{digest}";
    }

    private async Task<BlobId> ComputeIdAsync(ReadOnlyMemory<byte> bytes, EncodingType encoding, CancellationToken cancellationToken)
    {
        await Encoder.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return ChunkSource.IdOf(bytes, _prices.Encoding, encoding);
        }
        finally
        {
            Encoder.Release();
        }
    }

    private async Task<CollectionStatus> KeepAsync(SizedBlob[] blobs, Epoch until, CancellationToken cancellationToken)
    {
        KeepPlan plan = await KeepPlan.CreateAsync(_parts, blobs, until, cancellationToken).ConfigureAwait(false);
        _paid += plan.Cost;
        return await plan.RunAsync(cancellationToken).ConfigureAwait(false);
    }
}
