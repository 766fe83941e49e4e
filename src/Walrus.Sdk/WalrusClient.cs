using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Storing;
using Walrus.Client.Text;
using Walrus.Client.Writing;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Quilts;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Proofs;
using Walrus.Sdk;

namespace Walrus;

/// <summary>Stores and reads blobs. One instance serves a whole program; it is safe for concurrent use.</summary>
/// <example><code>
/// using WalrusClient walrus = new(new Uri("http://127.0.0.1:31415"));
/// WalrusBlob photo = await walrus.StoreFileAsync("photo.jpg", new() { Epochs = 5 });
/// await using Stream copy = await walrus.OpenReadAsync(photo.BlobId);
/// </code></example>
public sealed class WalrusClient : IDisposable
{
    /// <summary>The name of the source of the client's traces.</summary>
    public const string ActivitySourceName = "Walrus.Sdk";

    private static readonly ActivitySource Activities = new(ActivitySourceName);

    private readonly WalrusClientOptions _options;
    private readonly GatewayConnection _gateway;
    private readonly VerifiedNetwork? _verified;
    private readonly WalrusAccountClient? _account;
    private readonly bool _ownsHttp;
    private NetworkLimits? _limits;

    /// <summary>A client of the gateway at this address.</summary>
    public WalrusClient(Uri gateway, WalrusClientOptions? options = null)
        : this(new HttpClient(CreateHandler()) { BaseAddress = RequireGateway(gateway), Timeout = Timeout.InfiniteTimeSpan }, options) => _ownsHttp = true;

    /// <summary>A client of the gateway at the base address of <paramref name="http"/>, which is not disposed. Its timeout also limits uploads.</summary>
    public WalrusClient(HttpClient http, WalrusClientOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(http);
        ArgumentNullException.ThrowIfNull(http.BaseAddress);
        _options = options = options is null ? new() : options with { };
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(options.MaxAttempts);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.RetryDelay, TimeSpan.Zero);
        if (options.Timeout != Timeout.InfiniteTimeSpan)
            ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(options.Timeout, TimeSpan.Zero);
        _gateway = new GatewayConnection(http, options);
        try
        {
            _verified = options.TrustedGenesis is { } genesis ? new VerifiedNetwork(_gateway, BcsFormat.FromBytes<Genesis>(genesis.Span)) : null;
        }
        catch (Exception invalid) when (invalid is ProtocolException or LedgerException)
        {
            throw new ArgumentException($"TrustedGenesis is not a genesis file: {invalid.Message}", nameof(options), invalid);
        }

        _limits = _verified?.Limits;
        _account = options.Account is { } account ? new WalrusAccountClient(_gateway, _verified, account) : null;
    }

    /// <summary>The blobs that the account of the options owns: list, extend, delete, describe.</summary>
    /// <exception cref="InvalidOperationException">The options have no account.</exception>
    public WalrusAccountClient Account => _account ?? throw new InvalidOperationException("This client has no account: set WalrusClientOptions.Account.");

    /// <summary>The greatest proven height of the ledger; proofs below it are refused. Zero without a trusted genesis.</summary>
    public ulong VerifiedHeight => _verified?.Height ?? 0;

    /// <summary>Stores everything from the stream's position on. Transient failures are retried, and never paid for twice.</summary>
    /// <exception cref="WalrusException">Tells the cause, whether WAL may have been spent, and whether to try again.</exception>
    public Task<WalrusBlob> StoreAsync(Stream content, StoreOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(content);
        return StoreAsync((buffers, _) => buffers.AddAsync(content, cancellationToken), options ?? new(), cancellationToken);
    }

    /// <summary>Stores a file.</summary>
    /// <inheritdoc cref="StoreAsync(Stream, StoreOptions?, CancellationToken)"/>
    public async Task<WalrusBlob> StoreFileAsync(string path, StoreOptions? options = null, CancellationToken cancellationToken = default)
    {
        using FileStream file = File.OpenRead(path);
        return await StoreAsync(file, options, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Stores small files as one blob, which costs much less than a blob for each.</summary>
    /// <inheritdoc cref="StoreAsync(Stream, StoreOptions?, CancellationToken)"/>
    public async Task<WalrusQuilt> StoreQuiltAsync(IEnumerable<QuiltFile> files, StoreOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(files);
        Quilt? quilt = null;
        WalrusBlob blob = await StoreAsync(
            async (buffers, encoding) => quilt = await PackAsync(files, buffers, encoding, cancellationToken).ConfigureAwait(false),
            options ?? new(), cancellationToken).ConfigureAwait(false);
        return new WalrusQuilt(blob, quilt!.Index.Patches.ToDictionary(static patch => patch.Identifier, patch => patch.IdIn(blob.BlobId)));
    }

    /// <summary>Opens a blob. The stream can seek, fetches only a little ahead of its reader, and continues after a broken connection.</summary>
    /// <exception cref="WalrusException">The content cannot be read. The stream throws it too.</exception>
    public Task<Stream> OpenReadAsync(BlobId blob, CancellationToken cancellationToken = default) =>
        OpenReadAsync(blob, null, $"/v1/blobs/{blob}", cancellationToken);

    /// <summary>Opens one file of a quilt.</summary>
    /// <inheritdoc cref="OpenReadAsync(BlobId, CancellationToken)"/>
    public Task<Stream> OpenReadAsync(QuiltPatchId file, CancellationToken cancellationToken = default) =>
        OpenReadAsync(file.Quilt, file.Columns, $"/v1/blobs/by-quilt-patch-id/{file}", cancellationToken);

    /// <summary>The lifetime of a blob; null if the network does not have it.</summary>
    /// <exception cref="WalrusException">The answer is unknown.</exception>
    public async Task<BlobLifetime?> FindAsync(BlobId blob, CancellationToken cancellationToken = default) =>
        await GetStateAsync(blob, cancellationToken).ConfigureAwait(false) is { CertifiedUntil: { } end } state ? new BlobLifetime(end, state.Epoch, state.IsPermanent) : null;

    /// <summary>The ledger's events from a position on, until cancelled. They are the gateway's word: <see cref="FindAsync"/> verifies one.</summary>
    /// <exception cref="WalrusException">The gateway no longer has that position.</exception>
    public async IAsyncEnumerable<WalrusEvent> WatchAsync(ulong from = 0, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        IAsyncEnumerable<LedgerEventAnswer> events = new LedgerEventFeed(_gateway.Ledger, TimeProvider.System).FollowAsync(from, null, cancellationToken);
        await foreach (LedgerEventAnswer item in GatewayConnection.TranslateAsync(events).ConfigureAwait(false))
            yield return new WalrusEvent(item.Position, item.Kind, item.Fields);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _verified?.Dispose();
        if (_ownsHttp)
            _gateway.Http.Dispose();
    }

    // Connections are renewed, so that a client that lives as long as its program follows changes of DNS.
    internal static SocketsHttpHandler CreateHandler() => new() { PooledConnectionLifetime = TimeSpan.FromMinutes(5), ConnectTimeout = TimeSpan.FromSeconds(10) };

    internal static Uri RequireGateway(Uri gateway)
    {
        ArgumentNullException.ThrowIfNull(gateway);
        return gateway is { IsAbsoluteUri: true, Scheme: "http" or "https", AbsolutePath: "/" }
            ? gateway
            : throw new ArgumentException("The address of a gateway starts with http:// or https:// and has no path.", nameof(gateway));
    }

    /// <summary>Stores at the gateway's expense, and returns its whole answer.</summary>
    internal async Task<StoreReceipt> PublishAsync(IBlobSource source, StoreOrder order, string? key, CancellationToken cancellationToken)
    {
        using GatewayUpload upload = new(_gateway, source, key);
        return await upload.RunAsync(order, cancellationToken).ConfigureAwait(false);
    }

    private async Task<WalrusBlob> StoreAsync(Func<UploadBuffers, RedStuffParameters, Task<IBlobSource>> open, StoreOptions options, CancellationToken cancellationToken)
    {
        string key = options.IdempotencyKey ?? Guid.NewGuid().ToString("N");
        if (key.Length is 0 or > 255 || key.AsSpan().ContainsAnyExceptInRange('!', '~'))
            throw new ArgumentException("An IdempotencyKey has 1 to 255 visible ASCII characters.", nameof(options));
        using Activity? activity = Activities.StartActivity("walrus store");
        try
        {
            NetworkLimits limits = _limits ??= await GetLimitsAsync(cancellationToken).ConfigureAwait(false);
            StoreOrder order = OrderOf(options, limits);
            using UploadBuffers buffers = new(limits.Encoding, _options.Encryption, key);
            IBlobSource source = await open(buffers, limits.Encoding).ConfigureAwait(false);
            WalrusBlob blob = _verified is null
                ? ToBlob(await PublishAsync(source, order, key, cancellationToken).ConfigureAwait(false), source.Length)
                : await StoreVerifiedAsync(_verified, source, order, key, options.IdempotencyKey is not null, cancellationToken).ConfigureAwait(false);
            activity?.SetTag("walrus.blob", blob.BlobId.ToString());
            return blob;
        }
        catch (WalrusException failure)
        {
            activity?.SetStatus(ActivityStatusCode.Error, failure.Message);
            failure.IdempotencyKey = key;
            throw;
        }
    }

    private async Task<WalrusBlob> StoreVerifiedAsync(
        VerifiedNetwork network, IBlobSource source, StoreOrder order, string key, bool mayBeRepeat, CancellationToken cancellationToken)
    {
        using PreparedBlob prepared = await network.Uploader.PrepareAsync(network.Limits.Encoding, source, cancellationToken).ConfigureAwait(false);
        BlobId id = prepared.Metadata.BlobId;
        AvailabilityStatement before = await GetStateAsync(id, cancellationToken).ConfigureAwait(false);
        WalrusBlob blob;
        if (_account is null)
        {
            blob = ToBlob(await PublishAsync(source, order, key, cancellationToken).ConfigureAwait(false), source.Length);
        }
        else
        {
            DirectUpload upload = new(_gateway, network, _account, prepared, order, key);
            LedgerBlob? registered = mayBeRepeat ? await upload.FindRegistrationAsync(before.Epoch, cancellationToken).ConfigureAwait(false) : null;
            blob = await upload.RunAsync(registered, cancellationToken).ConfigureAwait(false);
        }

        // A repeated store keeps the end that its first call paid for, perhaps in an earlier epoch.
        Epoch minEnd = before.Epoch.Plus(mayBeRepeat ? 1 : order.Epochs);
        await network.ConfirmAsync(
            id, proof => blob.BlobId == id && blob.EndEpoch >= minEnd && VerifiedNetwork.Shows(proof, blob, order.Permanent || blob.ObjectId is null),
            "stored as requested", cancellationToken).ConfigureAwait(false);
        return blob;
    }

    private async Task<Stream> OpenReadAsync(BlobId blob, QuiltColumns? file, string path, CancellationToken cancellationToken)
    {
        using Activity? activity = Activities.StartActivity("walrus open")?.SetTag("walrus.blob", blob.ToString());
        Stream content;
        try
        {
            content = await BlobStream.OpenAsync(
                _gateway, (offset, limit) => _verified?.DownloadAsync(blob, file, offset, limit) ?? Download.RequestAsync(_gateway, path, offset, limit),
                cancellationToken).ConfigureAwait(false);
        }
        catch (WalrusException refused) when (refused.Error == WalrusError.PaymentRequired && _verified is null && _account is not null && file is null)
        {
            content = await _account.BuyAsync(blob, cancellationToken).ConfigureAwait(false);
        }

        return _options.Encryption is { } key ? await key.DecryptAsync(content, cancellationToken).ConfigureAwait(false) : content;
    }

    // A proof that is not verified needs no hand-overs.
    private async Task<AvailabilityStatement> GetStateAsync(BlobId blob, CancellationToken cancellationToken) => (await _gateway.RequestAsync(
        limit => _verified?.ProveAsync(blob, limit) ?? _gateway.Ledger.GetProofAsync(blob, new Epoch(uint.MaxValue), 0, limit), cancellationToken).ConfigureAwait(false)).Statement;

    private async Task<NetworkLimits> GetLimitsAsync(CancellationToken cancellationToken)
    {
        NetworkDetails network = await _gateway.RequestAsync(_gateway.Ledger.GetDetailsAsync, cancellationToken).ConfigureAwait(false);
        return network.Info.Shards is >= RedStuffParameters.MinShards and <= RedStuffParameters.MaxShards
            ? new NetworkLimits(new RedStuffParameters(network.Info.Shards), network.EpochDuration, network.Info.MaxEpochsAhead)
            : throw new WalrusException(WalrusError.VerificationFailed, $"The gateway reports {network.Info.Shards} shards, which no network has.");
    }

    private StoreOrder OrderOf(StoreOptions options, NetworkLimits limits)
    {
        // The current epoch may be about to end, so it does not count towards the default lifetime.
        uint epochs = options.Epochs ?? (uint)Math.Min(1 + Math.Ceiling(StoreOrder.UsualLifetime / limits.EpochDuration), limits.MaxEpochs);
        if (epochs < 1 || epochs > limits.MaxEpochs)
            throw new WalrusException(WalrusError.Refused, $"This network stores blobs for 1 to {limits.MaxEpochs} epochs, not {epochs}.");
        // An account gets an object of its own even where a permanent copy exists.
        return new StoreOrder(epochs) { Permanent = options.Permanent, Owner = _account?.Address, Force = _account is not null };
    }

    private static async Task<Quilt> PackAsync(IEnumerable<QuiltFile> files, UploadBuffers buffers, RedStuffParameters encoding, CancellationToken cancellationToken)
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
        catch (ProtocolException refused)
        {
            throw new WalrusException(WalrusError.Refused, refused.Message, refused);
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

    private static WalrusBlob ToBlob(StoreReceipt receipt, long size)
    {
        // The answer to a repeated store names the object of the first.
        ObjectId? earlier = receipt.Answer.TryGetProperty("alreadyCertified", out JsonElement copy) && copy.ValueKind == JsonValueKind.Object
            && copy.TryGetProperty("object", out JsonElement name) && ObjectId.TryParse(name.ToString(), out ObjectId id) ? id : null;
        return new WalrusBlob(receipt.BlobId, receipt.Object ?? earlier, size, receipt.EndEpoch);
    }
}
