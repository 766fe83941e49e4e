using Azure;
using Azure.Identity;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;
using Walrus.Hosting.Cloud;
using Walrus.Hosting.Options;
using Walrus.Storage.Azure.Journals;

namespace Walrus.Hosting.Stores;

/// <summary>A journal in Azure. It has no lock, so a restore looks for the heartbeat blobs of running processes.</summary>
internal sealed class AzureLedgerStore(ServerOptions options) : LedgerStore(options)
{
    private const string Note = "restored";

    private readonly BlobContainerClient _container = new StorageFactory(options).CreateLedgerContainer();

    public override string Place => "the blob storage";

    private InUseMarks Marks => new(_container, "in-use/");

    /// <summary>Marks the journal as in use by this process until the result is disposed.</summary>
    public Task<IAsyncDisposable> MarkInUseAsync(TimeProvider time) => Marks.AddAsync(time);

    public override async Task<string?> FindUserAsync(CancellationToken cancellationToken) =>
        await Marks.FindHostAsync(cancellationToken) is { } host
            ? $"A server on {host} uses the ledger in {Place}, or was killed less than a minute ago"
            : null;

    /// <summary>
    /// Marks the restore as unfinished and optionally moves the old journal aside. Blobs cannot be renamed, so all segments are copied
    /// before any is deleted.
    /// </summary>
    public override Task<string?> BeginRestoreAsync(string? aside, CancellationToken cancellationToken) => QueryAsync(async () =>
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

    protected override Task<string?> ReadNoteAsync(CancellationToken cancellationToken) => QueryAsync(async () =>
    {
        BlobClient note = _container.GetBlobClient(Note);
        if (!await note.ExistsAsync(cancellationToken))
            return null;
        return (await note.DownloadContentAsync(cancellationToken)).Value.Content.ToString();
    });

    protected override Task WriteNoteAsync(string note, CancellationToken cancellationToken) =>
        QueryAsync(() => _container.GetBlobClient(Note).UploadAsync(BinaryData.FromString(note), overwrite: true, cancellationToken));

    private static async Task CopyAsync(BlobClient source, BlobClient target, CancellationToken cancellationToken)
    {
        CopyFromUriOperation copy = await target.StartCopyFromUriAsync(source.Uri, cancellationToken: cancellationToken);
        await copy.WaitForCompletionAsync(cancellationToken);
        if ((await target.GetPropertiesAsync(cancellationToken: cancellationToken)).Value.BlobCopyStatus != CopyStatus.Success)
            throw new IOException($"Azure could not copy {source.Name} to {target.Name}.");
    }

    private async Task<T> QueryAsync<T>(Func<Task<T>> ask)
    {
        try
        {
            return await ask();
        }
        catch (Exception ex) when (ex is RequestFailedException or AggregateException or AuthenticationFailedException)
        {
            throw new IOException($"The ledger in {Place} cannot be used: {ex.GetBaseException().Message.Split('\n')[0]}", ex);
        }
    }
}
