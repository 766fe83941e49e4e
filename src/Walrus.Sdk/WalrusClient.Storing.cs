using System.Diagnostics;
using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Storing;
using Walrus.Client.Text;
using Walrus.Client.Watching;
using Walrus.Client.Writing;
using Walrus.Core;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Quilts;
using Walrus.Ledger.Proofs;
using Walrus.Ledger.Publishing;
using Walrus.Sdk;

namespace Walrus;

public sealed partial class WalrusClient
{
    private const long MinResumableBytes = 8 << 20;

    private delegate Task<IBlobSource> OpenContent(UploadBuffers buffers, RedStuffParameters encoding);

    /// <summary>Stores a stream from its current position. Transient failures are retried under one idempotency key.</summary>
    /// <exception cref="WalrusException">
    /// The store failed. The exception says why, whether WAL may have been spent, and whether to retry.
    /// </exception>
    /// <exception cref="ArgumentException">A non-empty stream is positioned at its end.</exception>
    public Task<WalrusBlob> StoreAsync(Stream content, StoreOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(content);
        return StoreAsync((buffers, _) => buffers.AddAsync(content, cancellationToken), options ?? new(), null, cancellationToken);
    }

    /// <summary>Stores bytes.</summary>
    /// <inheritdoc cref="StoreAsync(Stream, StoreOptions?, CancellationToken)"/>
    public Task<WalrusBlob> StoreAsync(
        ReadOnlyMemory<byte> content, StoreOptions? options = null, CancellationToken cancellationToken = default) =>
        StoreAsync(new ReadOnlyMemoryStream(content), options, cancellationToken);

    /// <summary>
    /// Stores a file with its name and a content type based on its extension. Both are public, so a client that encrypts omits them.
    /// </summary>
    /// <inheritdoc cref="StoreAsync(Stream, StoreOptions?, CancellationToken)"/>
    public async Task<WalrusBlob> StoreFileAsync(string path, StoreOptions? options = null, CancellationToken cancellationToken = default)
    {
        using FileStream file = File.OpenRead(path);
        return await StoreAsync(
            (buffers, _) => buffers.AddAsync(file, cancellationToken), options ?? new(), Path.GetFileName(path), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>
    /// Stores small files together in one blob, called a quilt. This costs much less than storing each file as a separate blob.
    /// </summary>
    /// <inheritdoc cref="StoreAsync(Stream, StoreOptions?, CancellationToken)"/>
    public async Task<WalrusQuilt> StoreQuiltAsync(
        IEnumerable<QuiltFile> files, StoreOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(files);
        if (options?.Encoding.HasColumns() == true)
            throw new ArgumentException($"A quilt cannot use the {options.Encoding.ToName()} encoding.", nameof(options));
        Quilt? quilt = null;
        WalrusBlob blob = await StoreAsync(
            async (buffers, encoding) => quilt = await PackAsync(files, buffers, encoding, cancellationToken).ConfigureAwait(false),
            options ?? new(), null, cancellationToken).ConfigureAwait(false);
        return new WalrusQuilt(blob, quilt!.Index.Patches.ToDictionary(static patch => patch.Identifier, patch => patch.IdIn(blob.BlobId)));
    }

    /// <summary>Stores a blob at the gateway's expense, and returns the gateway's full response.</summary>
    internal async Task<StoreReceipt> PublishAsync(IBlobSource source, StoreOrder order, string? key, CancellationToken cancellationToken)
    {
        PublisherUpload upload = new(source, order)
        {
            IdempotencyKey = key,
            // Packs are not resumable, which saves the gateway from buffering them on disk. An interrupted collection resends whole packs.
            IsResumable = source.Length >= MinResumableBytes && _options.MaxAttempts > 1
                && order.File.ContentType != PublishedObjects.PartType,
            Progress = new UploadProgress(_options.Progress, source.Length),
        };
        try
        {
            return await _gateway.RetryAsync(AttemptAsync, cancellationToken).ConfigureAwait(false);
        }
        catch (WalrusException exception)
        {
            exception.MayHavePaid = upload.UncertainAttempts > 0;
            throw;
        }

        Task<StoreReceipt> AttemptAsync() =>
            new PublisherClient(_gateway.Http) { Token = _options.UploadTokens?.Invoke() }.AttemptAsync(upload, cancellationToken);
    }

    private async Task<WalrusBlob> StoreAsync(OpenContent open, StoreOptions options, string? fileName, CancellationToken cancellationToken)
    {
        Validate(options);
        string key = options.IdempotencyKey ?? Guid.NewGuid().ToString("N");
        using Activity? activity = Activities.StartActivity("walrus store");
        try
        {
            NetworkDetails? network = _verified is null ? await _gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false) : null;
            NetworkLimits limits = _verified?.Limits ?? LimitsOf(network!);
            StoreOrder order = OrderOf(options, fileName, limits);
            using UploadBuffers buffers = new(limits.Encoding, options.IsVerbatim ? null : _options.Encryption, key);
            Store store = new(await open(buffers, limits.Encoding).ConfigureAwait(false), order, options, key, limits);
            WalrusBlob blob = _verified is null
                ? await StoreAtGatewayAsync(store, EpochCalendar.Of(network!), cancellationToken).ConfigureAwait(false)
                : await StoreVerifiedAsync(store, _verified, cancellationToken).ConfigureAwait(false);
            buffers.IsStored = true;
            activity?.SetTag("walrus.blob", blob.BlobId.ToString());
            return blob;
        }
        catch (WalrusException exception)
        {
            activity?.Fail(exception);
            exception.IdempotencyKey = key;
            throw;
        }
    }

    private async Task<WalrusBlob> StoreAtGatewayAsync(Store store, EpochCalendar calendar, CancellationToken cancellationToken)
    {
        StoreOrder order = store.OrderAt(calendar);
        StoreReceipt receipt = await PublishAsync(store.Source, order, store.Key, cancellationToken).ConfigureAwait(false);
        ObjectId? earlier = FindEarlierObject(receipt);
        FileHeaders file = receipt.Object is null ? FileHeaders.None : store.Order.File;
        if (earlier is { } id)
            file = store.MayBeRepeat ? await GetFirstHeadersAsync(id, cancellationToken).ConfigureAwait(false) : store.Order.File;
        return new WalrusBlob(receipt.BlobId, receipt.Object ?? earlier, store.Source.Length, receipt.EndEpoch) { Cost = receipt.Cost }
            .With(file, calendar);
    }

    private async Task<WalrusBlob> StoreVerifiedAsync(Store store, VerifiedNetwork network, CancellationToken cancellationToken)
    {
        using PreparedBlob prepared = await network.Uploader
            .PrepareAsync(store.Limits.Encoding, store.Order.Encoding, store.Source, cancellationToken).ConfigureAwait(false);
        BlobId id = prepared.Metadata.BlobId;
        AvailabilityStatement before = await GetStateAsync(id, cancellationToken).ConfigureAwait(false);
        EpochCalendar calendar = EpochCalendar.Of(before, store.Limits.EpochDuration);
        StoreOrder order = store.OrderAt(calendar);
        WalrusBlob blob;
        if (_account is null)
        {
            blob = await StoreAtGatewayAsync(store, calendar, cancellationToken).ConfigureAwait(false);
        }
        else
        {
            DirectUpload upload = new(_gateway, network, _account, prepared, order, store.Key);
            LedgerBlob? registered =
                store.MayBeRepeat ? await upload.FindRegistrationAsync(before.Epoch, cancellationToken).ConfigureAwait(false) : null;
            blob = await upload.RunAsync(registered, cancellationToken).ConfigureAwait(false);
            blob = blob.With(registered is null ? order.File : FileHeaders.Of(registered.Attributes), calendar);
        }

        // A repeated call keeps the end epoch that the first call paid for, and that call may have run in an earlier epoch.
        Epoch minEnd = before.Epoch.Plus(store.MayBeRepeat ? 1 : order.Epochs);
        await network.ConfirmAsync(id, IsAsRequested, "stored as requested", cancellationToken).ConfigureAwait(false);
        return blob;

        bool IsAsRequested(AvailabilityProof proof) =>
            blob.BlobId == id && blob.EndEpoch >= minEnd && VerifiedNetwork.Shows(proof, blob, order.Permanent || blob.ObjectId is null);
    }

    /// <summary>Gets the name and content type from the original upload, because repeating an upload does not change them.</summary>
    private async Task<FileHeaders> GetFirstHeadersAsync(ObjectId earlier, CancellationToken cancellationToken)
    {
        try
        {
            return FileHeaders.Of((await _gateway.GetBlobAsync(earlier, cancellationToken).ConfigureAwait(false)).Attributes);
        }
        catch (WalrusException exception)
        {
            exception.MayHavePaid = true;
            throw;
        }
    }

    /// <summary>
    /// If this receipt is for a repeated upload, returns the blob object that the original upload created. Otherwise, returns null.
    /// </summary>
    private static ObjectId? FindEarlierObject(StoreReceipt receipt) =>
        receipt.Answer.TryGetProperty("alreadyCertified", out JsonElement copy) && copy.ValueKind == JsonValueKind.Object
        && copy.TryGetProperty("object", out JsonElement name) && ObjectId.TryParse(name.ToString(), out ObjectId id) ? id : null;

    internal static void Validate(StoreOptions options)
    {
        string? problem = options switch
        {
            { IdempotencyKey: { } key } when key.Length is 0 or > 255 || key.AsSpan().ContainsAnyExceptInRange('!', '~') =>
                "An IdempotencyKey has 1 to 255 visible ASCII characters.",
            _ when !Enum.IsDefined(options.Encoding) => "The Encoding must be RS2, Balanced or Compact.",
            { Epochs: not null, ExpiresOn: not null } => "Set only one of Epochs and ExpiresOn.",
            { Name.Length: > FileHeaders.MaxLength } => $"A Name has at most {FileHeaders.MaxLength} characters.",
            { ContentType: { Length: > 0 } type } when !FileHeaders.IsContentType(type) =>
                $"Invalid ContentType '{type.Visible()}': expected a media type such as image/png.",
            _ => null,
        };
        if (problem is not null)
            throw new ArgumentException(problem, nameof(options));
    }

    internal static NetworkLimits LimitsOf(NetworkDetails network) =>
        network.Info.Shards is >= RedStuffParameters.MinShards and <= RedStuffParameters.MaxShards
            ? new NetworkLimits(new RedStuffParameters(network.Info.Shards), network.EpochDuration, network.Info.MaxEpochsAhead)
            : throw new WalrusException(
                WalrusError.VerificationFailed, $"The gateway reports {network.Info.Shards} shards, which no network has.");

    private StoreOrder OrderOf(StoreOptions options, string? fileName, NetworkLimits limits)
    {
        uint epochs = options.Epochs ?? StoreOrder.UsualEpochs(limits.EpochDuration, limits.MaxEpochs);
        if (epochs < 1 || epochs > limits.MaxEpochs)
            throw new WalrusException(WalrusError.Refused, $"This network stores blobs for 1 to {limits.MaxEpochs} epochs, not {epochs}.");
        FileHeaders given = new(options.Name, options.ContentType);
        return new StoreOrder(epochs)
        {
            Permanent = options.Permanent,
            Encoding = options.Encoding,
            Owner = _account?.Address,
            File = _options.Encryption is null ? FileHeaders.Guess(options.Name ?? fileName, options.ContentType) : given,
            // Setting an owner or an explicit name requires a new blob object, even if a permanent copy exists.
            Force = _account is not null || given != FileHeaders.None,
        };
    }

    private static async Task<Quilt> PackAsync(
        IEnumerable<QuiltFile> files, UploadBuffers buffers, RedStuffParameters encoding, CancellationToken cancellationToken)
    {
        try
        {
            List<QuiltInput> inputs = [];
            foreach (QuiltFile file in files)
            {
                // Each file takes at least one column, and so does the index.
                if (inputs.Count == encoding.SecondarySymbols - 1)
                    throw TooManyFiles(encoding, Math.Max(inputs.Count + 1, files.TryGetNonEnumeratedCount(out int count) ? count : 0));
                IBlobSource content = await buffers.AddAsync(file.Content, cancellationToken).ConfigureAwait(false);
                inputs.Add(new QuiltInput(file.Name, content, file.Tags is null ? QuiltTags.Empty : new QuiltTags(file.Tags)));
            }

            return Quilt.Build(encoding, inputs);
        }
        catch (ProtocolException exception)
        {
            throw new WalrusException(WalrusError.Refused, exception.Message, exception);
        }
    }

    private static WalrusException TooManyFiles(RedStuffParameters network, int files)
    {
        string limit = $"A quilt of this network of {network.Shards} shards holds at most {network.SecondarySymbols - 1} files.";
        string advice = ShardAdvice.ForQuilt(files) is { } larger
            ? UploadBuffers.Advise(larger, $"{larger.SecondarySymbols - 1} files")
            : "Store several quilts.";
        return new WalrusException(WalrusError.Refused, $"{limit} {advice}");
    }

    private sealed record Store(IBlobSource Source, StoreOrder Order, StoreOptions Options, string Key, NetworkLimits Limits)
    {
        /// <summary>
        /// Whether an earlier call may have used the same idempotency key, which is possible only if the caller supplied the key.
        /// </summary>
        public bool MayBeRepeat => Options.IdempotencyKey is not null;

        public StoreOrder OrderAt(EpochCalendar calendar) =>
            Options.ExpiresOn is { } date ? Order with { Epochs = calendar.EpochsUntil(date, Limits.MaxEpochs) } : Order;
    }

    private sealed class UploadProgress(IProgress<TransferProgress>? progress, long totalBytes) : IProgress<long>
    {
        public void Report(long value) => progress?.Report(new TransferProgress(IsUpload: true, value, totalBytes));
    }
}
