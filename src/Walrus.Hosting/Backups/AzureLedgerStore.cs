using Azure;
using Azure.Identity;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Walrus.Hosting.Options;
using Walrus.Hosting.Process;
using Walrus.Storage.Journals;

namespace Walrus.Hosting.Backups;

/// <summary>A journal in Azure has no lock. Each running process therefore rewrites a small blob, which a restore looks for.</summary>
internal sealed class AzureLedgerStore(ServerOptions options) : LedgerStore(options)
{
    private const string Note = "restored", Users = "in-use/";

    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(20), MaxSilence = 3 * Heartbeat;

    private readonly BlobContainerClient _container = new StorageFactory(options).CreateLedgerContainer();

    public override string Place => "the blob storage";

    /// <summary>Shows that this process uses the journal, until the result is disposed.</summary>
    public async Task<IAsyncDisposable> MarkInUseAsync(TimeProvider time)
    {
        UserMark mark = new(_container.GetBlobClient($"{Users}{Environment.MachineName}/{Path.GetRandomFileName()}"));
        await mark.StartAsync(time);
        return mark;
    }

    public override Task<string?> FindUserAsync(CancellationToken cancellationToken) => AskAsync(async () =>
    {
        AsyncPageable<BlobItem> users = _container.GetBlobsAsync(BlobTraits.None, BlobStates.None, Users, cancellationToken);
        await foreach (Page<BlobItem> page in users.AsPages())
        {
            // Both times are Azure's.
            DateTimeOffset? oldest = page.GetRawResponse().Headers.Date - MaxSilence;
            if (page.Values.FirstOrDefault(user => user.Properties.LastModified > oldest) is { } user)
                return $"A server on {user.Name.Split('/')[1]} uses the ledger in {Place}, or was killed less than a minute ago";
        }

        return null;
    });

    /// <summary>Blobs cannot be renamed: all are copied before the first is deleted.</summary>
    public override Task<string?> BeginRestoreAsync(string? aside, CancellationToken cancellationToken) => AskAsync(async () =>
    {
        await _container.CreateIfNotExistsAsync(cancellationToken: cancellationToken);
        await WriteNoteAsync(Unfinished, cancellationToken);
        if (aside is null)
            return null;

        string journal = new AzureJournalOptions().Prefix;
        List<BlobClient> segments = await _container.GetBlobsAsync(BlobTraits.None, BlobStates.None, journal, cancellationToken)
            .Select(blob => _container.GetBlobClient(blob.Name))
            .ToListAsync(cancellationToken);
        foreach (BlobClient segment in segments)
            await CopyAsync(segment, _container.GetBlobClient($"{aside}/{segment.Name}"), cancellationToken);
        foreach (BlobClient segment in segments)
            await segment.DeleteAsync(DeleteSnapshotsOption.IncludeSnapshots, cancellationToken: cancellationToken);
        return $"{_container.Name}/{aside}/";
    });

    protected override Task<string?> ReadNoteAsync(CancellationToken cancellationToken) => AskAsync(async () =>
    {
        BlobClient note = _container.GetBlobClient(Note);
        if (!await note.ExistsAsync(cancellationToken))
            return null;
        return (await note.DownloadContentAsync(cancellationToken)).Value.Content.ToString();
    });

    protected override Task WriteNoteAsync(string note, CancellationToken cancellationToken) =>
        AskAsync(() => _container.GetBlobClient(Note).UploadAsync(BinaryData.FromString(note), overwrite: true, cancellationToken));

    private static async Task CopyAsync(BlobClient source, BlobClient target, CancellationToken cancellationToken)
    {
        CopyFromUriOperation copy = await target.StartCopyFromUriAsync(source.Uri, cancellationToken: cancellationToken);
        await copy.WaitForCompletionAsync(cancellationToken);
        if ((await target.GetPropertiesAsync(cancellationToken: cancellationToken)).Value.BlobCopyStatus != CopyStatus.Success)
            throw new IOException($"Azure could not copy {source.Name} to {target.Name}.");
    }

    private static bool IsOutage(Exception failure) =>
        failure is RequestFailedException or AggregateException or AuthenticationFailedException or IOException or TaskCanceledException;

    private async Task<T> AskAsync<T>(Func<Task<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (Exception failure) when (failure is RequestFailedException or AggregateException or AuthenticationFailedException)
        {
            throw new IOException($"The ledger in {Place} cannot be used: {failure.GetBaseException().Message.Split('\n')[0]}", failure);
        }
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
            catch (Exception failure) when (IsOutage(failure))
            {
                // The journal reports outages. The next heartbeat tries again, and a mark that is left behind expires.
            }
        }
    }
}
