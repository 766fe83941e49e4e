using Walrus.Client.Buffers;
using Walrus.Client.Collections;
using Walrus.Client.Json;
using Walrus.Client.Storing;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Publishing;
using Walrus.Ledger.Transactions;

namespace Walrus.Sdk;

/// <summary>
/// The steps and the cost of funding blobs for automatic renewal until an epoch (collections 3). A plan is derived from the ledger alone,
/// so after an interruption a new plan contains only the remaining steps.
/// </summary>
internal sealed class KeepPlan
{
    private const int CommandsPerBlob = 4;

    private readonly ClientDependencies _parts;
    private readonly SizedBlob[] _blobs;
    private readonly Prices _prices;
    private readonly Step[] _steps;

    private KeepPlan(ClientDependencies parts, SizedBlob[] blobs, Epoch until, Prices prices, HoldingsBody holdings)
    {
        (_parts, _blobs, _prices, Until) = (parts, blobs, prices, until);
        Keeping keeping = prices.KeepingWith(holdings.RenewalFee);
        _steps = [.. blobs.Zip(holdings.Blobs, (blob, holding) => Plan(blob, holding, until, prices, keeping)).OfType<Step>()];
        Cost = ulong.CreateSaturating(_steps.Aggregate(UInt128.Zero, (sum, step) => sum + step.CostAt(prices)));
    }

    /// <summary>The work for one blob.</summary>
    /// <param name="Holding">The blob's stored copies.</param>
    /// <param name="Owned">The account's permanent object to share, or null if the blob is already kept or must be stored again.</param>
    /// <param name="Epochs">The number of epochs by which that object is extended first.</param>
    /// <param name="Funds">The funds to add, in FROST.</param>
    private sealed record Step(SizedBlob Blob, HoldingBody Holding, ObjectId? Owned, uint Epochs, UInt128 Funds)
    {
        public bool NeedsCopy => Owned is null && Holding.Kept is null;

        public UInt128 CostAt(Prices prices) => Funds + prices.OfExtension(Blob.Size, Epochs, Holding.GetEncoding()) + prices.StoreFee;
    }

    /// <summary>The epoch at whose start the funds run out.</summary>
    public Epoch Until { get; }

    public DateTimeOffset UntilDate => _prices.Calendar.StartOf(Until);

    /// <summary>The estimated cost to the account, in FROST.</summary>
    public ulong Cost { get; }

    /// <summary>The bytes that have to be stored again, because the account has no permanent copy of them.</summary>
    public long CopiedBytes => _steps.Where(static step => step.NeedsCopy).Sum(static step => step.Blob.Size);

    /// <exception cref="WalrusException">A blob has expired or was deleted.</exception>
    public static async Task<KeepPlan> CreateAsync(
        ClientDependencies parts, SizedBlob[] blobs, Epoch until, CancellationToken cancellationToken)
    {
        _ = parts.Client.Account;
        HoldingsBody holdings =
            await new Holdings(parts).GetAsync(blobs.Select(static blob => blob.Id), cancellationToken).ConfigureAwait(false);
        if (Array.Find(holdings.Blobs, static blob => blob.EndEpoch is null) is { } lost)
            throw new WalrusException(WalrusError.NotFound, $"Blob {lost.BlobId} has expired or was deleted. Publish it again.");
        return new KeepPlan(parts, blobs, until, await Prices.GetAsync(parts.Gateway, cancellationToken).ConfigureAwait(false), holdings);
    }

    /// <summary>Estimates the cost of funding a stored blob's automatic renewal.</summary>
    public static UInt128 Estimate(long size, HoldingBody holding, Epoch until, Prices prices, Keeping keeping) =>
        Plan(new SizedBlob(default, size), holding, until, prices, keeping)?.CostAt(prices) ?? 0;

    /// <summary>Estimates the cost of renewing a new blob automatically from epoch <c>end</c> to epoch <c>until</c>.</summary>
    public static UInt128 EstimateNew(long size, EncodingType encoding, Epoch end, Epoch until, Prices prices, Keeping keeping)
    {
        HoldingBody planned = new(default, end.Value, end.Value, Owned: [], Kept: null, EncodingType: $"{encoding}");
        return Share(new SizedBlob(default, size), planned, owned: null, end, until, prices, keeping).CostAt(prices);
    }

    /// <summary>
    /// Returns a warning if the packs contain bytes that the collection does not use, as after an update with release 1.1. Without the
    /// key of a private collection, that is unknown.
    /// </summary>
    public async Task<string?> CheckLeftoversAsync(CancellationToken cancellationToken)
    {
        if (_blobs.Length == 1)
            return null;
        try
        {
            ChunkSource source = new(_parts) { MayBuyRoots = false };
            Manifest manifest = await source.OpenAsync(_blobs[^1].Id, cancellationToken).ConfigureAwait(false);
            if (manifest.IsLocked)
                return null;
            HashSet<Chunk> used = [.. PageRef.PlacesOf(manifest.Root.Pages)];
            await foreach (ManifestFile file in manifest.ReadAllAsync(cancellationToken).ConfigureAwait(false))
                used.UnionWith(file.Chunks);
            long unused = manifest.Root.Blobs.Sum(static blob => blob.Size) - used.Sum(static chunk => (long)chunk.Length);
            return unused > 0 ? $"This also keeps {unused} bytes of removed or changed files. To drop them, publish again first." : null;
        }
        catch (Exception ex) when (ex is WalrusException or InvalidManifestException)
        {
            return $"The packs were not checked for removed files. {ex.Message}";
        }
    }

    /// <exception cref="WalrusException">The account's balance is too low, or the network failed.</exception>
    public async Task<CollectionStatus> RunAsync(CancellationToken cancellationToken)
    {
        WalrusAccountClient account = _parts.Client.Account;
        await account.RequireBalanceAsync(Cost, cancellationToken).ConfigureAwait(false);
        KeepPlan plan = this;
        if (Array.FindAll(_steps, static step => step.NeedsCopy) is { Length: > 0 } copies)
        {
            foreach (Step step in copies)
                await CopyAsync(step, cancellationToken).ConfigureAwait(false);
            plan = await CreateAsync(_parts, _blobs, Until, cancellationToken).ConfigureAwait(false);
        }

        if (Array.Find(plan._steps, static step => step.NeedsCopy) is { } missing)
            throw new WalrusException(WalrusError.VerificationFailed, $"The gateway stored blob {missing.Blob.Id} for another owner.");
        await account.SubmitAllAsync(plan._steps, AddCommands, CommandsPerBlob, cancellationToken).ConfigureAwait(false);
        CollectionStatus status = await new Holdings(_parts).GetStatusAsync(_blobs, cancellationToken).ConfigureAwait(false);
        return status.Kept?.EndEpoch >= Until
            ? status
            : throw new WalrusException(WalrusError.Refused, $"At the new price, the funds do not reach epoch {Until}. Keep it again.");
    }

    private static Step? Plan(SizedBlob blob, HoldingBody holding, Epoch until, Prices prices, Keeping keeping)
    {
        if (holding.Kept is { } kept)
        {
            ulong encodedSize = prices.EncodedSize(blob.Size, holding.GetEncoding());
            UInt128 needed = keeping.FundsFor(encodedSize, EpochsBetween(new Epoch(kept.EndEpoch), until));
            return needed > kept.Funds.Value ? new Step(blob, holding, Owned: null, Epochs: 0, needed - kept.Funds.Value) : null;
        }

        OwnedCopyBody? owned = holding.Owned.Where(static copy => !copy.Deletable).MaxBy(static copy => copy.EndEpoch);
        Epoch end = owned is null ? prices.Calendar.Current.Plus(CopyEpochs(prices)) : new Epoch(owned.EndEpoch);
        return Share(blob, holding, owned?.ObjectId, end, until, prices, keeping);
    }

    /// <summary>
    /// Creates the step that shares a blob. The blob is first extended towards the target epoch, up to the network's limit, so that
    /// gateways have time for the first renewal.
    /// </summary>
    private static Step Share(SizedBlob blob, HoldingBody holding, ObjectId? owned, Epoch end, Epoch until, Prices prices, Keeping keeping)
    {
        Epoch limit = prices.Calendar.Current.Plus(prices.Info.MaxEpochsAhead);
        uint epochs = Math.Min(EpochsBetween(end, until), EpochsBetween(end, limit));
        UInt128 funds = keeping.FundsFor(prices.EncodedSize(blob.Size, holding.GetEncoding()), EpochsBetween(end.Plus(epochs), until));
        return new Step(blob, holding, owned, epochs, funds);
    }

    private static uint EpochsBetween(Epoch start, Epoch end) => end > start ? end.Value - start.Value : 0;

    /// <summary>
    /// Returns the lifetime of a new copy in epochs. It only needs to cover a slow upload and the transaction that sets up automatic
    /// renewal.
    /// </summary>
    private static uint CopyEpochs(Prices prices) => StoreOrder.UsualEpochs(prices.Calendar.Duration, prices.Info.MaxEpochsAhead);

    private void AddCommands(TransactionBuilder commands, Step step)
    {
        ObjectArgument shared = step.Holding.Kept?.ObjectId ?? default;
        if (step.Owned is { } owned)
        {
            if (step.Epochs > 0)
                commands.Add(new ExtendBlob(owned, step.Epochs));
            // A shared blob has no owner, so the attribute records which account set up its automatic renewal.
            commands.Add(new SetAttribute(owned, Keeping.Attribute, _parts.Client.Account.Address.ToString()));
            commands.Add(new ShareBlob(owned), out shared);
        }

        if (step.Funds > 0)
            commands.Add(new FundSharedBlob(shared, (ulong)step.Funds));
    }

    /// <summary>
    /// Stores a permanent copy, because a deletable object cannot become permanent and another account's object cannot be shared.
    /// </summary>
    private async Task CopyAsync(Step step, CancellationToken cancellationToken)
    {
        StoreOptions options =
            new() { Permanent = true, Epochs = CopyEpochs(_prices), Encoding = step.Holding.GetEncoding(), IsVerbatim = true };
        if (_blobs.Length > 1)
            options = options with { ContentType = step.Blob == _blobs[^1] ? PublishedObjects.RootType : PublishedObjects.PartType };
        if (step.Holding.Owned is [var first, ..])
        {
            WalrusBlob original = await _parts.Client.GetPropertiesAsync(first.ObjectId, cancellationToken).ConfigureAwait(false);
            options = options with { Name = original.Name, ContentType = options.ContentType ?? original.ContentType };
        }

        using FileStream file = TemporaryFile.Create();
        using (Stream content = await _parts.Client.OpenStoredAsync(step.Blob.Id, mayBuy: true, cancellationToken).ConfigureAwait(false))
            await content.CopyToAsync(file, cancellationToken).ConfigureAwait(false);
        file.Position = 0;
        await _parts.Client.StoreAsync(file, options, cancellationToken).ConfigureAwait(false);
    }
}
