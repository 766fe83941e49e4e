using Walrus.Client.Files;
using Walrus.Client.Http;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.S3;
using Walrus.S3;
using Walrus.S3.Catalog;

namespace Walrus.Hosting.Backups;

/// <summary>The numbers of packed files that were copied and that are missing. <c>Gap</c> explains why files are missing.</summary>
internal sealed record PackedFileCopy(long Copied, long Missing, string? Gap = null);

/// <summary>A client for a data folder's S3 server. It uses the address and key that the server wrote to <c>s3.env</c>.</summary>
internal sealed class RunningS3 : IDisposable
{
    private const int Attempts = 5;
    private const string Unreadable = "the server cannot read them; run 'walrus s3 verify', and back up again if it finds nothing";

    private const string NotRunning = "No backup was written, because only the server can read S3's packed files, and nothing listens at "
        + "the address in s3.env. Start the server, and back up again. With --without-packed, the archive lacks those files.";

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(3);

    private readonly HttpMessageHandler _network;
    private readonly S3Client _client;
    private readonly TimeProvider _time;

    private RunningS3(Uri endpoint, string accessKey, string secretKey, ServedAddresses? served, TimeProvider time)
    {
        _network = HttpHandlers.Create(sockets =>
        {
            sockets.AllowAutoRedirect = false;
            served?.Configure(sockets);
        });
        (_client, _time) = (new S3Client(_network, served?.S3 ?? endpoint, accessKey, secretKey, time), time);
    }

    public S3Client Client => _client;

    /// <summary>Connects to a cluster's S3 from a host that runs no server. It finds the root key as a gateway does.</summary>
    /// <param name="certificate">A PEM file with the only certificate to accept.</param>
    public static async Task<RunningS3> ConnectAsync(
        string url, string? certificate, ServerOptions options, TimeProvider time, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out Uri? endpoint) || endpoint.Scheme is not ("http" or "https"))
            throw new BackupException("--via takes an HTTP or HTTPS address.");
        if (options.ClusterSecret is null)
            throw new BackupException("--via needs Walrus__ClusterSecret and the cluster's database.");
        S3Credentials key = options.S3Settings.RootKey ?? await S3CheckCommand.DeriveRootKeyAsync(options, cancellationToken);
        return new RunningS3(endpoint, key.AccessKey, key.SecretKey, new ServedAddresses(endpoint, endpoint, certificate), time);
    }

    /// <summary>
    /// Finds the S3 server from the data folder's <c>s3.env</c>. Returns null if no S3 server has ever started in this folder.
    /// </summary>
    public static RunningS3? Find(ServerOptions options, TimeProvider time)
    {
        if (options.DataFolder is not { } data || new DataFolder(data).S3Environment is var file && !File.Exists(file))
            return null;

        ILookup<string, string> lines = File.ReadLines(file)
            .Select(static line => line.Split('=', 2))
            .ToLookup(static pair => pair[0], static pair => pair[^1]);
        ServedAddresses? served = ServedFolder.Find(data)?.FindAddresses();
        return Uri.TryCreate(Value("AWS_ENDPOINT_URL"), UriKind.Absolute, out Uri? endpoint)
            ? new RunningS3(endpoint, Value("AWS_ACCESS_KEY_ID"), Value("AWS_SECRET_ACCESS_KEY"), served, time)
            : null;

        string Value(string name) => lines[name].FirstOrDefault("");
    }

    /// <summary>
    /// Whether the server responds and accepts this folder's key. A server that has lost its database responds with an error.
    /// </summary>
    public async Task<bool> IsRunningAsync(CancellationToken cancellationToken) =>
        await QueryStatusAsync(cancellationToken) is (not null, _) or (_, { Code: "ServiceUnavailable" or "SlowDown" });

    /// <summary>Returns null if no server is listening, or if the server does not know this folder's key.</summary>
    /// <exception cref="BackupException">The server's status cannot be queried.</exception>
    public async Task<bool?> HasBucketsAsync(CancellationToken cancellationToken) => await QueryStatusAsync(cancellationToken) switch
    {
        (_, { Code: not "InvalidAccessKeyId" } failure) when !ConnectionFailure.IsRefused(failure) => throw new BackupException(
            $"This command finds no database of S3, and the server does not say whether it has buckets. {failure.Message}"),
        (var status, _) => status is null ? null : status.Buckets.Length > 0,
    };

    /// <exception cref="BackupException">The server cannot place the hold.</exception>
    public async Task<S3HoldBody> HoldAsync(CatalogSummary names, string archive, TimeSpan duration, CancellationToken cancellationToken)
    {
        try
        {
            S3StatusBody status = await _client.GetStatusAsync(cancellationToken);
            if (!names.IsOwnedBy(status.Account))
                throw new BackupException("No hold was placed: another server has the address in s3.env.");
            if (status.Holds is null)
                throw new BackupException("The running server is too old for --hold. Upgrade it, or back up without that option.");
            return await _client.CreateHoldAsync(archive, duration, cancellationToken);
        }
        catch (S3ClientException exception)
        {
            string cause = ConnectionFailure.IsRefused(exception)
                ? "--hold needs the server to be running."
                : ConnectionFailure.WithAdvice(exception.Message, exception);
            throw new BackupException($"No hold was placed: {cause}", exception);
        }
    }

    /// <summary>Releases the hold of a backup that has failed.</summary>
    public async Task ReleaseHoldAsync(S3HoldBody hold, ProgressLog progress)
    {
        try
        {
            await _client.ReleaseHoldAsync(hold.Id, CancellationToken.None);
        }
        catch (S3ClientException exception)
        {
            progress.Warn($"The hold may still be in place. {exception.Message.Visible()} Run 'walrus s3 hold release {hold.Id}'.");
        }
    }

    /// <summary>Copies the stored bytes of packed files. An encrypted file that has since been deleted does not count as missing.</summary>
    /// <exception cref="BackupException">The server is not running.</exception>
    public async Task<PackedFileCopy> CopyAsync(
        CatalogExport names, IEnumerable<PackedExtent> files, Stream content, ProgressLog progress, CancellationToken cancellationToken)
    {
        (S3StatusBody? status, S3ClientException? failure) = await QueryStatusAsync(cancellationToken);
        if (ConnectionFailure.IsRefused(failure))
            throw new BackupException(NotRunning);
        if (failure is not null)
            return new PackedFileCopy(0, names.PackedFiles, ConnectionFailure.WithAdvice(failure.Message, failure));
        if (!names.Summary.IsOwnedBy(status!.Account))
            return new PackedFileCopy(0, names.PackedFiles, "another server has its address");

        (long asked, long copied, long unreadable) = (0, 0, 0);
        foreach (List<PackedExtent> batch in InBatches(files))
        {
            Dictionary<long, byte[]?> answer;
            try
            {
                answer = await ReadBatchAsync(batch, cancellationToken);
            }
            catch (S3ClientException exception)
            {
                return new PackedFileCopy(copied, names.PackedFiles - asked + unreadable, exception.Message);
            }

            foreach (PackedExtent extent in batch.Where(extent => answer.ContainsKey(extent.Id)))
            {
                if (answer[extent.Id] is { } bytes && bytes.Length == extent.Length)
                {
                    new ExtentCopy(extent.Id, extent.Created, extent.Blob, bytes).WriteTo(content);
                    copied++;
                }
                else
                {
                    unreadable++;
                }
            }

            asked += batch.Count;
            progress.Report($"Saved {asked:N0} of {names.PackedFiles:N0} packed files", cancellationToken);
        }

        return unreadable == 0
            ? new PackedFileCopy(copied, 0)
            : new PackedFileCopy(copied, unreadable, Unreadable);
    }

    public void Dispose() => _network.Dispose();

    private static IEnumerable<List<PackedExtent>> InBatches(IEnumerable<PackedExtent> extents)
    {
        (List<PackedExtent> batch, long bytes) = ([], 0);
        foreach (PackedExtent extent in extents)
        {
            if (IsLarge(extent))
            {
                yield return [extent];
                continue;
            }

            batch.Add(extent);
            bytes += extent.Length;
            if (batch.Count < S3ExtentBody.MaxCount && bytes < S3ExtentBody.MaxBytes / 4)
                continue;
            yield return batch;
            (batch, bytes) = ([], 0);
        }

        if (batch.Count > 0)
            yield return batch;
    }

    private static bool IsLarge(PackedExtent extent) => extent.Length > S3ExtentBody.MaxBytes * 3 / 4;

    /// <summary>
    /// Reads a batch of packed files. If a public file's extent is gone, the file is read from its old location, because it may have been
    /// encrypted rather than deleted.
    /// </summary>
    private async Task<Dictionary<long, byte[]?>> ReadBatchAsync(List<PackedExtent> batch, CancellationToken cancellationToken)
    {
        long[] ids = [.. batch.Where(static extent => !IsLarge(extent)).Select(static extent => extent.Id)];
        S3ExtentBody[] found = ids is [] ? [] : await RetryAsync(() => _client.ReadExtentsAsync(ids, cancellationToken), cancellationToken);
        var files = found.ToDictionary(static extent => extent.Id, static extent => extent.Bytes);
        if (batch is [var only] && IsLarge(only) && await FindLargeAsync(only, cancellationToken) is { } large)
            files[large.Id] = large.Bytes;
        foreach (PackedExtent plain in batch.Where(extent => extent.PlainPlace is not null && !files.ContainsKey(extent.Id)))
            files[plain.Id] = await TryReadPlaceAsync(plain.PlainPlace!, cancellationToken);
        return files;
    }

    /// <summary>Reads a large extent wherever it is now. Returns null if it is gone.</summary>
    private async Task<S3ExtentBody?> FindLargeAsync(PackedExtent extent, CancellationToken cancellationToken)
    {
        try
        {
            byte[] bytes = await RetryAsync(() => _client.ReadExtentAsync(extent.Id, extent.Length, cancellationToken), cancellationToken);
            return new S3ExtentBody(extent.Id, bytes);
        }
        catch (S3ClientException ex) when (ex.Code == "NoSuchKey")
        {
            return null;
        }
        catch (S3ClientException ex) when (ex.Code is "ServiceUnavailable" or "AccessDenied")
        {
            return new S3ExtentBody(extent.Id, Bytes: null);
        }
    }

    /// <summary>Reads a file by its location. Returns null if the network cannot deliver it.</summary>
    private async Task<byte[]?> TryReadPlaceAsync(S3BlobPlace place, CancellationToken cancellationToken)
    {
        try
        {
            return await RetryAsync(() => _client.ReadBlobAsync(place, cancellationToken), cancellationToken);
        }
        catch (S3ClientException ex) when (ex.Code is "ServiceUnavailable" or "AccessDenied" or "NoSuchKey")
        {
            return null;
        }
    }

    /// <summary>Retries a read, which can fail temporarily, for example during a storage challenge.</summary>
    private async Task<T> RetryAsync<T>(Func<Task<T>> read, CancellationToken cancellationToken)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await read();
            }
            catch (S3ClientException ex) when (attempt < Attempts && ex.Code is null or "SlowDown" or "ServiceUnavailable")
            {
                await Task.Delay(RetryPause, _time, cancellationToken);
            }
        }
    }

    private async Task<(S3StatusBody? Status, S3ClientException? Failure)> QueryStatusAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await _client.GetStatusAsync(cancellationToken), null);
        }
        catch (S3ClientException exception)
        {
            return (null, exception);
        }
    }
}
