using System.Diagnostics;
using Walrus.Client.Buffers;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Core.Quilts;
using Walrus.Ledger.Proofs;
using Walrus.Sdk;

namespace Walrus;

public sealed partial class WalrusClient
{
    // Below this size, trying every encoding is faster than asking the gateway for the right one.
    private const int SmallBlobBytes = 1 << 20;

    private static readonly TimeSpan MaxGuessTime = TimeSpan.FromSeconds(2);

    // The number of shards never changes.
    private RedStuffParameters? _parameters;

    /// <summary>Whether whole reads are checked against their id. A client with a genesis has already verified each sliver.</summary>
    private bool ChecksIds => _verified is null && !_options.TrustGateway;

    /// <summary>
    /// Opens a blob as a seekable stream. It fetches only a little ahead, and resumes after a broken connection. A stream is verified only
    /// with a <see cref="WalrusClientOptions.TrustedGenesis"/>.
    /// </summary>
    /// <exception cref="WalrusException">The content cannot be read. Reads from the stream can throw this too.</exception>
    public Task<Stream> OpenReadAsync(BlobId blob, CancellationToken cancellationToken = default) =>
        OpenReadAsync(blob, null, $"/v1/blobs/{blob}", cancellationToken);

    /// <summary>Opens one file of a quilt as a seekable stream.</summary>
    /// <inheritdoc cref="OpenReadAsync(BlobId, CancellationToken)"/>
    public Task<Stream> OpenReadAsync(QuiltPatchId file, CancellationToken cancellationToken = default) =>
        OpenReadAsync(file.Quilt, file.Columns, $"/v1/blobs/by-quilt-patch-id/{file}", cancellationToken);

    /// <summary>Opens a blob, or one file of a quilt, given its id as a string.</summary>
    /// <exception cref="FormatException">The string is not a blob id or a quilt patch id.</exception>
    /// <exception cref="WalrusException">The content cannot be read.</exception>
    public Task<Stream> OpenReadAsync(string id, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(id);
        if (BlobId.TryParse(id, out BlobId blob))
            return OpenReadAsync(blob, cancellationToken);
        if (QuiltPatchId.TryParse(id, out QuiltPatchId file))
            return OpenReadAsync(file, cancellationToken);
        throw new FormatException(ObjectId.TryParse(id, out _)
            ? $"'{id}' is an object id. Read by the blob id, which {nameof(GetPropertiesAsync)} returns."
            : $"Invalid id '{id}': a blob id has 43 characters of URL-safe base64, and the id of a quilt's file has 50.");
    }

    /// <summary>Reads a whole blob into memory, and checks it against its id.</summary>
    /// <exception cref="WalrusException">The content cannot be read, is wrong, or is too large for an array.</exception>
    public async Task<byte[]> ReadAllBytesAsync(BlobId blob, CancellationToken cancellationToken = default)
    {
        if (!ChecksIds)
            return await ToArrayAsync(OpenReadAsync(blob, cancellationToken), cancellationToken).ConfigureAwait(false);
        RedStuffParameters parameters = await GetParametersAsync(cancellationToken).ConfigureAwait(false);
        byte[] stored = await ToArrayAsync(OpenStoredAsync(blob, mayBuy: true, cancellationToken), cancellationToken).ConfigureAwait(false);
        await RequireMatchAsync(blob, new MemoryBlobSource(stored), parameters, cancellationToken).ConfigureAwait(false);
        return _options.Encryption is { } key
            ? await ToArrayAsync(key.DecryptAsync(new MemoryStream(stored), cancellationToken), cancellationToken).ConfigureAwait(false)
            : stored;
    }

    /// <summary>Reads one file of a quilt into memory.</summary>
    /// <inheritdoc cref="ReadAllBytesAsync(BlobId, CancellationToken)"/>
    public Task<byte[]> ReadAllBytesAsync(QuiltPatchId file, CancellationToken cancellationToken = default) =>
        ToArrayAsync(OpenReadAsync(file, cancellationToken), cancellationToken);

    /// <summary>Reads a blob, or one file of a quilt, into memory, given its id as a string.</summary>
    /// <inheritdoc cref="OpenReadAsync(string, CancellationToken)"/>
    public Task<byte[]> ReadAllBytesAsync(string id, CancellationToken cancellationToken = default) => BlobId.TryParse(id, out BlobId blob)
        ? ReadAllBytesAsync(blob, cancellationToken)
        : ToArrayAsync(OpenReadAsync(id, cancellationToken), cancellationToken);

    /// <summary>Downloads a blob to a file, and checks it against its id. An existing file is overwritten only after that.</summary>
    /// <exception cref="WalrusException">The content cannot be read, or is wrong. No partial file is left.</exception>
    public Task ReadToFileAsync(BlobId blob, string path, CancellationToken cancellationToken = default) =>
        ToFileAsync(path, destination => SaveAsync(blob, destination, cancellationToken));

    /// <summary>Downloads one file of a quilt. An existing file is overwritten only after the whole content has arrived.</summary>
    /// <inheritdoc cref="ReadToFileAsync(BlobId, string, CancellationToken)"/>
    public Task ReadToFileAsync(QuiltPatchId file, string path, CancellationToken cancellationToken = default) =>
        ToFileAsync(path, destination => CopyAsync(OpenReadAsync(file, cancellationToken), destination, cancellationToken));

    /// <summary>Downloads a blob, or one file of a quilt, given its id as a string.</summary>
    /// <inheritdoc cref="OpenReadAsync(string, CancellationToken)"/>
    public Task ReadToFileAsync(string id, string path, CancellationToken cancellationToken = default) =>
        BlobId.TryParse(id, out BlobId blob)
            ? ReadToFileAsync(blob, path, cancellationToken)
            : ToFileAsync(path, destination => CopyAsync(OpenReadAsync(id, cancellationToken), destination, cancellationToken));

    /// <summary>
    /// Gets the name, content type, size and expiry of one stored copy of a blob, by its <see cref="WalrusBlob.ObjectId"/>.
    /// The ledger offers no proof of these properties, so even a verifying client trusts the gateway for them.
    /// </summary>
    /// <exception cref="WalrusException">There is no such blob, or the gateway did not respond.</exception>
    public async Task<WalrusBlob> GetPropertiesAsync(ObjectId objectId, CancellationToken cancellationToken = default)
    {
        LedgerBlob blob = await _gateway.GetBlobAsync(objectId, cancellationToken).ConfigureAwait(false);
        if (blob.CertifiedEpoch is null)
            throw new WalrusException(WalrusError.NotFound, $"The upload of object {objectId} has not finished.");
        return WalrusBlob.Of(blob, EpochCalendar.Of(await _gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false)));
    }

    /// <inheritdoc cref="GetPropertiesAsync(ObjectId, CancellationToken)"/>
    /// <exception cref="FormatException">The string is not an object id.</exception>
    public Task<WalrusBlob> GetPropertiesAsync(string objectId, CancellationToken cancellationToken = default) =>
        GetPropertiesAsync(ObjectId.Parse(objectId), cancellationToken);

    /// <summary>Gets the lifetime of a blob across all its copies. Returns null if the network does not have the blob.</summary>
    /// <exception cref="WalrusException">The network did not respond.</exception>
    public async Task<BlobLifetime?> FindAsync(BlobId blob, CancellationToken cancellationToken = default)
    {
        AvailabilityStatement state = await GetStateAsync(blob, cancellationToken).ConfigureAwait(false);
        if (state.CertifiedUntil is not { } end)
            return null;
        EpochCalendar calendar = _verified is null
            ? EpochCalendar.Of(await _gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false))
            : EpochCalendar.Of(state, _verified.Limits.EpochDuration);
        return new BlobLifetime(end, state.Epoch, state.IsPermanent) { ExpiresOn = calendar.StartOf(end) };
    }

    /// <summary>Opens a blob without decrypting it, even if the client has an encryption key.</summary>
    internal Task<Stream> OpenStoredAsync(BlobId blob, bool mayBuy, CancellationToken cancellationToken) =>
        OpenStoredAsync(blob, null, $"/v1/blobs/{blob}", mayBuy, cancellationToken);

    /// <summary>Reads a range of the stored bytes, and fetches only that range.</summary>
    internal async Task ReadRangeAsync(BlobId blob, long offset, Memory<byte> destination, CancellationToken cancellationToken)
    {
        long end = offset + destination.Length;
        using Stream content = await BlobStream.OpenAsync(_gateway, DownloadAsync, offset, cancellationToken).ConfigureAwait(false);
        if (content.Length < end)
            throw new WalrusException(WalrusError.VerificationFailed, $"Blob {blob} is shorter than its collection says.");
        await content.ReadExactlyAsync(destination, cancellationToken).ConfigureAwait(false);

        Task<Download> DownloadAsync(long from, CancellationToken limit) =>
            _verified?.DownloadAsync(blob, null, from, end, limit)
                ?? Download.RequestAsync(_gateway, $"/v1/blobs/{blob}", from, end, limit);
    }

    /// <summary>Checks the stored bytes of a whole blob against its id. It works even if the gateway no longer responds.</summary>
    /// <exception cref="WalrusException">They do not match.</exception>
    internal async Task RequireMatchAsync(
        BlobId blob, IBlobSource stored, RedStuffParameters parameters, CancellationToken cancellationToken)
    {
        EncodingType likely =
            stored.Length < SmallBlobBytes ? EncodingType.RS2 : await GuessEncodingAsync(blob, cancellationToken).ConfigureAwait(false);
        BlobCheck.Require(blob, stored, parameters, likely, cancellationToken);
    }

    /// <summary>Asks the gateway once which encoding to try first.</summary>
    private async Task<EncodingType> GuessEncodingAsync(BlobId blob, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(MaxGuessTime);
        try
        {
            HoldingsBody holdings = await _gateway.Ledger
                .GetJsonAsync($"/v1/holdings?blobs={blob}", ApiJson.Read<HoldingsBody>, limit.Token).ConfigureAwait(false);
            return holdings.Blobs is [var holding] ? holding.GetEncoding() : EncodingType.RS2;
        }
        catch (Exception ex) when (GatewayConnection.Translate(ex) is not null)
        {
            // A gateway that is cut off from the ledger serves blobs, but not holdings. The check then tries every encoding.
            cancellationToken.ThrowIfCancellationRequested();
            return EncodingType.RS2;
        }
    }

    /// <summary>Gets what the check of a blob needs. Call it first, so that its failure does not waste a download or a payment.</summary>
    private async Task<RedStuffParameters> GetParametersAsync(CancellationToken cancellationToken) =>
        _parameters ??= LimitsOf(await _gateway.GetNetworkAsync(cancellationToken).ConfigureAwait(false)).Encoding;

    private async Task SaveAsync(BlobId blob, FileStream destination, CancellationToken cancellationToken)
    {
        if (!ChecksIds)
        {
            await CopyAsync(OpenReadAsync(blob, cancellationToken), destination, cancellationToken).ConfigureAwait(false);
            return;
        }

        RedStuffParameters parameters = await GetParametersAsync(cancellationToken).ConfigureAwait(false);

        // The id covers the encrypted bytes, so those need a file of their own.
        using FileStream? encrypted = _options.Encryption is null ? null : TemporaryFile.Create();
        FileStream stored = encrypted ?? destination;
        await CopyAsync(OpenStoredAsync(blob, mayBuy: true, cancellationToken), stored, cancellationToken).ConfigureAwait(false);
        await stored.FlushAsync(cancellationToken).ConfigureAwait(false);
        await RequireMatchAsync(blob, new FileBlobSource(stored.SafeFileHandle), parameters, cancellationToken).ConfigureAwait(false);
        if (_options.Encryption is { } key)
        {
            stored.Position = 0;
            await CopyAsync(key.DecryptAsync(stored, cancellationToken), destination, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<Stream> OpenReadAsync(BlobId blob, QuiltColumns? file, string path, CancellationToken cancellationToken)
    {
        Stream content = await OpenStoredAsync(blob, file, path, mayBuy: true, cancellationToken).ConfigureAwait(false);
        return _options.Encryption is { } key ? await key.DecryptAsync(content, cancellationToken).ConfigureAwait(false) : content;
    }

    private async Task<Stream> OpenStoredAsync(
        BlobId blob, QuiltColumns? file, string path, bool mayBuy, CancellationToken cancellationToken)
    {
        using Activity? activity = Activities.StartActivity("walrus open")?.SetTag("walrus.blob", blob.ToString());
        bool canBuy = mayBuy && _verified is null && _account is not null && file is null;
        try
        {
            return await BlobStream.OpenAsync(_gateway, DownloadAsync, position: 0, cancellationToken).ConfigureAwait(false);
        }
        catch (WalrusException ex) when (ex.Error == WalrusError.PaymentRequired && canBuy)
        {
            return await Account.BuyAsync(blob, cancellationToken).ConfigureAwait(false);
        }

        Task<Download> DownloadAsync(long offset, CancellationToken limit) =>
            _verified?.DownloadAsync(blob, file, offset, end: null, limit)
            ?? Download.RequestAsync(_gateway, path, offset, end: null, limit);
    }

    private async Task<AvailabilityStatement> GetStateAsync(BlobId blob, CancellationToken cancellationToken)
    {
        return (await _gateway.RequestAsync(ProveAsync, cancellationToken).ConfigureAwait(false)).Statement;

        // A client that does not verify the proof requests it without the committee hand-overs.
        Task<AvailabilityProof> ProveAsync(CancellationToken limit) =>
            _verified?.ProveAsync(blob, limit) ?? _gateway.Ledger.GetProofAsync(blob, new Epoch(uint.MaxValue), 0, limit);
    }

    internal static async Task<byte[]> ToArrayAsync(Task<Stream> opening, CancellationToken cancellationToken)
    {
        using Stream content = await opening.ConfigureAwait(false);
        if (content.Length > Array.MaxLength)
        {
            string advice = $"Use {nameof(OpenReadAsync)} or {nameof(ReadToFileAsync)}.";
            throw new WalrusException(WalrusError.Refused, $"The content has {content.Length} bytes, too many for an array. {advice}");
        }

        byte[] bytes = new byte[content.Length];
        await content.ReadExactlyAsync(bytes, cancellationToken).ConfigureAwait(false);
        return bytes;
    }

    private static async Task CopyAsync(Task<Stream> opening, Stream destination, CancellationToken cancellationToken)
    {
        using Stream content = await opening.ConfigureAwait(false);
        await content.CopyToAsync(destination, cancellationToken).ConfigureAwait(false);
    }

    private static async Task ToFileAsync(string path, Func<FileStream, Task> download)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        if (File.Exists(path))
        {
            // A rename would lose the file's permissions and links, so the content is copied into it.
            using FileStream existing = new(path, FileMode.Open, FileAccess.Write, FileShare.None);
            using FileStream complete = TemporaryFile.Create();
            await download(complete).ConfigureAwait(false);
            complete.Position = 0;
            await complete.CopyToAsync(existing, CancellationToken.None).ConfigureAwait(false);
            if (existing.CanSeek && existing.Length > complete.Length)
                existing.SetLength(complete.Length);
            return;
        }

        FileStream created = new(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.None);
        try
        {
            using (created)
                await download(created).ConfigureAwait(false);
        }
        catch
        {
            File.Delete(path);
            throw;
        }
    }
}
