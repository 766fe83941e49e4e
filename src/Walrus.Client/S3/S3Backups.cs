using Walrus.Client.Buffers;
using Walrus.Core.Identifiers;

namespace Walrus.Client.S3;

/// <summary>A node of the committee, with its protocol key.</summary>
internal sealed record S3NodeBody(string Name, byte[] Key);

/// <summary>
/// The hold of a run of <c>walrus backup --to</c>, and what the run must know about the network. <c>Latest</c> dates the backup, and only
/// <c>Earliest</c> may end an earlier one. They differ while the server doubts its clock.
/// </summary>
internal sealed record S3RunBody(string Id, string Network, int Shards, S3NodeBody[] Nodes, DateTimeOffset Latest, DateTimeOffset Earliest)
{
    /// <summary>The error code for a hold that has ended.</summary>
    public const string NoSuchRun = "NoSuchRun";

    /// <summary>The error codes for a blob that the nodes cannot deliver, that is encoded wrongly, or that is blocked.</summary>
    public const string Unreadable = "BlobUnreadable", Inconsistent = "BlobInconsistent", Blocked = "BlobBlocked";

    /// <summary>The most blobs whose objects one request may ask for.</summary>
    public const int MaxNamedBlobs = 100;
}

internal sealed record S3CertifiedBody(BlobId Id, EncodingType Encoding, long Size);

// The calls of `walrus backup --to`.
internal sealed partial class S3Client
{
    private const string BackupPath = "/_walrus/backups";

    /// <summary>Makes S3 keep all its blobs for a short time.</summary>
    /// <param name="target">Any text that identifies the target.</param>
    /// <param name="takesOver">Whether the hold of another run with this target ends. Otherwise such a hold makes the call fail.</param>
    public async Task<S3RunBody> BeginRunAsync(string target, TimeSpan hold, bool takesOver, CancellationToken cancellationToken)
    {
        (string, string?)[] query = [("target", target), ("seconds", $"{(long)hold.TotalSeconds}"), ("take-over", $"{takesOver}")];
        byte[] body = await SendAsync(HttpMethod.Post, $"{BackupPath}/runs", query, cancellationToken);
        return ReadJson(body, S3Json.Default.S3RunBody, static run => run is { Id: not null, Nodes: not null });
    }

    /// <summary>Renews a run's hold. If that succeeds, S3 has deleted none of the held blobs since the run began.</summary>
    /// <param name="lastRow">The last row of the catalog that the run has saved, if that is known. Later blobs need no hold.</param>
    public async Task RenewRunAsync(string id, long? lastRow, CancellationToken cancellationToken) => RequireEmpty(
        await SendAsync(HttpMethod.Put, $"{BackupPath}/runs/{id}", [("last-row", $"{lastRow ?? long.MaxValue}")], cancellationToken));

    public async Task EndRunAsync(string id, CancellationToken cancellationToken) =>
        RequireEmpty(await SendAsync(HttpMethod.Delete, $"{BackupPath}/runs/{id}", [], cancellationToken));

    public async Task RecordBackupAsync(DateTimeOffset taken, CancellationToken cancellationToken) => RequireEmpty(
        await SendAsync(HttpMethod.Post, $"{BackupPath}/history", [("taken", $"{taken.ToUnixTimeSeconds()}")], cancellationToken));

    public async Task ForgetBackupsAsync(CancellationToken cancellationToken) =>
        RequireEmpty(await SendAsync(HttpMethod.Delete, $"{BackupPath}/history", [], cancellationToken));

    /// <summary>Lists the next certified blobs of all accounts, in the order of their ids. The last page is empty.</summary>
    public async Task<S3CertifiedBody[]> ListCertifiedAsync(BlobId? after, CancellationToken cancellationToken) => ReadJson(
        await SendAsync(HttpMethod.Get, $"{BackupPath}/blobs", [("after", after?.ToString())], cancellationToken),
        S3Json.Default.S3CertifiedBodyArray, static _ => true);

    /// <summary>Reads a whole blob into the stream that <paramref name="open"/> returns for its length.</summary>
    /// <param name="isVerified">Whether the server verifies the slivers, and avoids damaged ones. If not, bytes may be wrong.</param>
    public async Task ReadCertifiedAsync(BlobId blob, bool isVerified, Func<long, Stream> open, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request =
            _signer.CreateRequest(HttpMethod.Get, $"{BackupPath}/blobs/{blob}", new() { ["verified"] = $"{isVerified}" });
        Exception? localFailure = await ExchangeAsync(request, PageTimeout, CopyAsync, cancellationToken);
        if (localFailure is not null)
            throw new IOException($"A blob cannot be kept in a temporary file: {localFailure.Message}", localFailure);

        // The exchange would blame the connection for a full disk, so that failure is returned instead of thrown.
        async Task<Exception?> CopyAsync(HttpResponseMessage answer, Action arrived, CancellationToken stop)
        {
            long length = answer.Content.Headers.ContentLength ?? throw Foreign("a blob without a length");
            await using Stream body = await answer.Content.ReadAsStreamAsync(stop);
            using PooledBytes buffer = PooledBytes.Rent(1 << 20);
            Stream? destination = null;
            int count;
            do
            {
                count = await body.ReadAtLeastAsync(buffer.Memory, buffer.Memory.Length, throwOnEndOfStream: false, stop);
                arrived();
                try
                {
                    await (destination ??= open(length)).WriteAsync(buffer.Memory[..count], stop);
                }
                catch (IOException exception)
                {
                    return exception;
                }
            }
            while (count == buffer.Memory.Length);
            return null;
        }
    }

    /// <summary>Lists the objects that use some blobs. There is no timeout, because the server visits every object.</summary>
    public async Task<S3FindingBody[]> ListUsersAsync(IEnumerable<BlobId> blobs, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request =
            _signer.CreateRequest(HttpMethod.Get, $"{BackupPath}/objects", new() { ["blobs"] = string.Join(',', blobs) });
        byte[] body = await SendAsync(request, Timeout.InfiniteTimeSpan, cancellationToken);
        return ReadJson(body, S3Json.Default.S3FindingBodyArray, static _ => true);
    }
}
