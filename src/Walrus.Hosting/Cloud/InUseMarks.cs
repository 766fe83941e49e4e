using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Walrus.Storage.Azure;

namespace Walrus.Hosting.Cloud;

/// <summary>
/// Marks an Azure store as in use, since it has no lock. Each running process periodically rewrites an empty blob, which a restore looks
/// for.
/// </summary>
internal sealed class InUseMarks(BlobContainerClient container, string prefix)
{
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(20), MaxSilence = 3 * Heartbeat;

    /// <summary>Marks the store as in use by this process until the result is disposed.</summary>
    public async Task<IAsyncDisposable> AddAsync(TimeProvider time)
    {
        UserMark mark = new(container.GetBlobClient($"{prefix}{Environment.MachineName}/{Path.GetRandomFileName()}"));
        await mark.StartAsync(time);
        return mark;
    }

    /// <summary>Returns the name of a host that has used the store within the last minute; null if there is none.</summary>
    /// <exception cref="IOException">The request to Azure failed.</exception>
    public Task<string?> FindHostAsync(CancellationToken cancellationToken) =>
        AzureErrors.QueryAsync(container.Uri, () => ListAsync(cancellationToken), cancellationToken);

    private async Task<string?> ListAsync(CancellationToken cancellationToken)
    {
        AsyncPageable<BlobItem> marks = container.GetBlobsAsync(BlobTraits.None, BlobStates.None, prefix, cancellationToken);
        await foreach (Page<BlobItem> page in marks.AsPages())
        {
            // Both timestamps come from Azure's clock.
            DateTimeOffset? oldest = page.GetRawResponse().Headers.Date - MaxSilence;
            if (page.Values.FirstOrDefault(mark => mark.Properties.LastModified > oldest) is { } recent)
                return recent.Name[prefix.Length..].Split('/')[0];
        }

        return null;
    }

    private sealed class UserMark(BlobClient blob) : IAsyncDisposable
    {
        private PeriodicTimer? _timer;
        private Task _renewing = Task.CompletedTask;

        public async Task StartAsync(TimeProvider time)
        {
            await TryAsync(WriteAsync);
            _renewing = RenewAsync(_timer = new PeriodicTimer(Heartbeat, time));
        }

        public async ValueTask DisposeAsync()
        {
            _timer?.Dispose();
            await _renewing;
            await TryAsync(limit => blob.DeleteIfExistsAsync(cancellationToken: limit));
        }

        private async Task RenewAsync(PeriodicTimer timer)
        {
            while (await timer.WaitForNextTickAsync())
                await TryAsync(WriteAsync);
        }

        private Task WriteAsync(CancellationToken limit) => blob.UploadAsync(BinaryData.Empty, overwrite: true, limit);

        private static async Task TryAsync(Func<CancellationToken, Task> request)
        {
            using CancellationTokenSource limit = new(TimeSpan.FromSeconds(2));
            try
            {
                await request(limit.Token);
            }
            catch (Exception ex) when (AzureErrors.IsFailure(ex) || ex is AggregateException or OperationCanceledException)
            {
                // Ignore the failure, because the store reports outages. The next heartbeat retries, and a stale marker expires.
            }
        }
    }
}
