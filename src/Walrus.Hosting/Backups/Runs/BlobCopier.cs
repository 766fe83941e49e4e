using Walrus.Client.Http;
using Walrus.Client.S3;
using Walrus.Client.Text;
using Walrus.Client.Work;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Backups.Targets;

namespace Walrus.Hosting.Backups.Runs;

/// <summary>Copies blobs from the running server into a target. Each is checked against its id first.</summary>
internal sealed class BlobCopier(S3Client server, BackupTarget target, BlobIndex index, TimeProvider time, ProgressLog progress)
{
    private const int Attempts = 3, MaxWarnings = 20;

    // Reads wait for a storage challenge, and for a server that restarts.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    private long _blobs, _bytes, _warnings;

    public long CopiedBlobs => _blobs;

    public long CopiedBytes => _bytes;

    /// <summary>The blobs that are known to be on no node, because a restore could not bring them back.</summary>
    public IReadOnlySet<BlobId> GivenUp { get; init; } = new HashSet<BlobId>();

    /// <summary>Copies what the target lacks, or marks it as absent in the index.</summary>
    public async Task CopyLackingAsync(CancellationToken cancellationToken)
    {
        await index.LoadCopiesAsync(progress, cancellationToken);
        string total = HumanText.Size(_bytes + index.ListLacking().Sum(static lacking => (double)lacking.Blob.Size));
        using BoundedWork checks = new();
        await BlobWork.ForEachAsync(
            index.ListLacking(),
            (blob, stop) =>
            {
                progress.Report($"Copied {HumanText.Size(CopiedBytes)} of {total}", stop);
                return CopyAsync(blob, checks, stop);
            },
            cancellationToken);
    }

    private static bool IsBusy(S3ClientException failure) =>
        failure.Code is "SlowDown" or "ServiceUnavailable" || ConnectionFailure.IsRefused(failure);

    private static bool MayPass(S3ClientException failure) => failure.Code is null or S3RunBody.Unreadable or "InternalError";

    private async Task CopyAsync(IndexedBlob blob, BoundedWork checks, CancellationToken cancellationToken)
    {
        try
        {
            // Computing the id checks every byte, so the server need not. Only a second read makes it find and avoid a damaged sliver.
            using Spool content = await TryReadAsync(blob.Blob, checks, cancellationToken) ?? await ReadVerifiedAsync();
            await target.AddAsync(blob.NextCopy.File, content.Source, cancellationToken);
            Interlocked.Increment(ref _blobs);
            Interlocked.Add(ref _bytes, content.Source.Length);
        }
        catch (S3ClientException failure) when (!IsBusy(failure))
        {
            RecordAbsence(blob, failure);
        }

        async Task<Spool> ReadVerifiedAsync() =>
            await RetryAsync(() => ReadAsync(blob.Blob, isVerified: true, checks, cancellationToken), cancellationToken)
            ?? throw new S3ClientException(S3RunBody.Inconsistent, "Its content does not have its id.");
    }

    private void RecordAbsence(IndexedBlob blob, S3ClientException failure)
    {
        bool isExcused = failure.Code == S3RunBody.Blocked
            || (!blob.IsUsed && (failure.Code is "NoSuchKey" or S3RunBody.Inconsistent || GivenUp.Contains(blob.Blob.Id)));
        index.MarkAbsent(blob.Blob.Id, isExcused ? Absence.Excused : Absence.Lost);
        string cause = failure.Code == "NoSuchKey" ? "The ledger no longer has it." : failure.Message.Visible();
        if (!isExcused && Interlocked.Increment(ref _warnings) <= MaxWarnings)
            progress.Warn($"The blob {blob.Blob.Id} cannot be copied. {cause}");
    }

    /// <summary>Reads a blob without the server's verification. If that fails, the verified read will say why.</summary>
    private async Task<Spool?> TryReadAsync(ListedBlob blob, BoundedWork checks, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadAsync(blob, isVerified: false, checks, cancellationToken);
        }
        catch (S3ClientException)
        {
            return null;
        }
    }

    /// <summary>Reads a blob. Returns null if the content has another id.</summary>
    private async Task<Spool?> ReadAsync(ListedBlob blob, bool isVerified, BoundedWork checks, CancellationToken cancellationToken)
    {
        Spool? content = null;
        bool matches = false;
        try
        {
            await server.ReadCertifiedAsync(
                blob.Id, isVerified, length => (content = new Spool(length, target.ScratchFolder)).Stream, cancellationToken);
            matches = await checks.RunAsync(() => blob.Matches(content!.Source, target.Parameters, cancellationToken), cancellationToken);
            return matches ? content : null;
        }
        finally
        {
            if (!matches)
                content?.Dispose();
        }
    }

    private async Task<T> RetryAsync<T>(Func<Task<T>> read, CancellationToken cancellationToken)
    {
        Backoff backoff = new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(10), time);
        for ((int failures, long start) = (0, time.GetTimestamp()); ; await backoff.PauseAsync(cancellationToken))
        {
            try
            {
                return await read();
            }
            catch (S3ClientException failure) when (IsBusy(failure) && time.GetElapsedTime(start) < Patience)
            {
                progress.Report($"Waiting for the server. {failure.Message.Visible()}", cancellationToken);
            }
            catch (S3ClientException failure) when (MayPass(failure) && ++failures < Attempts)
            {
                progress.Report($"Reading a blob again. {failure.Message.Visible()}", cancellationToken);
            }
        }
    }
}
