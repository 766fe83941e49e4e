using System.Diagnostics.CodeAnalysis;
using Microsoft.Win32.SafeHandles;
using Walrus.Core.Encoding;
using Walrus.Core.Files;
using Walrus.Runtime.Operations.Time;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway.Resuming;

/// <summary>
/// A body that is uploaded in several sequential requests. A new request cancels the current one, because a client that reconnects has lost
/// a connection that the server may still consider open.
/// </summary>
[SuppressMessage(
    "Reliability", "CA1001",
    Justification = "Requests may still wait for a turn when the upload is given up; a semaphore without a wait handle holds nothing.")]
internal sealed class ResumableUpload(string id, UploadRecord record, UploadFiles files, SpoolSpace space, TimeProvider time)
{
    /// <summary>How long an idle upload is retained.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromDays(1);

    /// <summary>How long an idle upload is retained if it has no data yet.</summary>
    public static readonly TimeSpan EmptyRetention = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly SemaphoreSlim _free = new(1);
    private CancellationTokenSource? _present;
    private int _waiting;
    private long _lastUse = time.GetTimestamp();
    private bool _wasUsed;

    /// <summary>The id in the upload's URL. Any client that knows it can continue the upload.</summary>
    public string Id => id;

    /// <summary>The upload's persistent state, excluding its content.</summary>
    public UploadRecord Record { get; private set; } = record;

    /// <summary>Whether the client has sent everything.</summary>
    public bool IsComplete { get; set; } = record.Status is not null;

    /// <summary>The time until the idle upload expires.</summary>
    public TimeSpan TimeLeft => Record.LastUsed + Lifetime - time.GetUtcNow();

    /// <summary>Whether the upload may be deleted. The time of day may be wrong, so the steady clock must agree.</summary>
    public bool HasExpired => TimeLeft < TimeSpan.Zero && time.GetElapsedTime(_lastUse) >= MinIdleTime;

    // Nobody knows for how long an upload of an earlier run has been idle.
    private TimeSpan MinIdleTime => _wasUsed || Lifetime < Calendar.Probation ? Lifetime : Calendar.Probation;

    private TimeSpan Lifetime => Record.Received == 0 ? EmptyRetention : Retention;

    /// <summary>Whether no request is currently using the upload.</summary>
    public bool IsIdle => _free.CurrentCount > 0;

    /// <summary>Acquires exclusive access to the upload, and cancels any request that is still receiving data.</summary>
    public async Task<UploadLock> TakeAsync(CancellationToken client)
    {
        Announce(1);
        try
        {
            await _free.WaitAsync(client);
        }
        finally
        {
            Announce(-1);
        }

        lock (_lock)
        {
            _present = CancellationTokenSource.CreateLinkedTokenSource(client);
            // Another request arrived while this one was acquiring the lock.
            if (_waiting > 0)
                _present.Cancel();
            return new UploadLock(this, files.OpenBody(id), space, _present.Token);
        }
    }

    /// <summary>Releases exclusive access to the upload.</summary>
    public void Release()
    {
        lock (_lock)
        {
            _present?.Dispose();
            _present = null;
        }

        _free.Release();
    }

    /// <summary>Replaces the record and saves it.</summary>
    public void Save(UploadRecord changed)
    {
        Record = changed with { LastUsed = time.GetUtcNow() };
        (_lastUse, _wasUsed) = (time.GetTimestamp(), true);
        files.Save(id, Record);
    }

    /// <summary>Records the total length. It is saved together with the next data.</summary>
    public void RecordLength(long length) => Record = Record with { Length = length };

    private void Announce(int change)
    {
        lock (_lock)
        {
            _waiting += change;
            // Cancel asynchronously, so that the canceled request does not continue under the lock.
            if (change > 0)
                _ = _present?.CancelAsync();
        }
    }
}

/// <summary>The persistent state of a resumable upload, excluding its content.</summary>
internal sealed record UploadRecord
{
    /// <summary>The format version that this program reads and writes.</summary>
    public const int CurrentVersion = 1;

    public int Version { get; init; } = CurrentVersion;

    /// <summary>The query string of the first request, which contains the store parameters.</summary>
    public required string Query { get; init; }

    /// <summary>The file name and content type from that request, as attributes of the blob object.</summary>
    public KeyValuePair<string, string>[] Attributes { get; init; } = [];

    /// <summary>The idempotency key, which makes all attempts to store this upload count as one operation.</summary>
    public required string Key { get; init; }

    /// <summary>The total size of the body, if the client has declared it.</summary>
    public long? Length { get; init; }

    /// <summary>The number of bytes that have been received and flushed to disk.</summary>
    public long Received { get; init; }

    /// <summary>The time of the client's last activity.</summary>
    public DateTimeOffset LastUsed { get; init; }

    /// <summary>The status code of the final response, or null until the store operation has completed.</summary>
    public int? Status { get; init; }

    /// <summary>The body of the final response.</summary>
    public string? Answer { get; init; }
}

/// <summary>
/// One request's exclusive access to an upload, for appending or reading its content. Dispose it to let the next request proceed.
/// </summary>
/// <param name="body">The file that contains the upload's content.</param>
/// <param name="space">The disk quota that the content counts against.</param>
/// <param name="ended">A token that is canceled when the client disconnects or reconnects.</param>
internal sealed class UploadLock(ResumableUpload upload, SafeFileHandle body, SpoolSpace space, CancellationToken ended)
    : IBlobSource, IDisposable
{
    // The maximum number of bytes that a client must resend after this process crashes.
    private const long SyncStep = 16 << 20;

    /// <summary>A token that is canceled when the client disconnects or reconnects.</summary>
    public CancellationToken Ended => ended;

    /// <summary>The number of bytes received so far.</summary>
    public long Length { get; private set; } = upload.Record.Received;

    /// <summary>Whether the client sent more than it declared. The excess is discarded.</summary>
    public bool IsTooLong { get; private set; }

    /// <summary>Appends bytes.</summary>
    /// <exception cref="SpoolFullException">The spool has no room for the bytes.</exception>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        IsTooLong |= Length + bytes.Length > upload.Record.Length;
        if (IsTooLong)
            return;
        space.TakeDisk(bytes.Length);
        try
        {
            await RandomAccess.WriteAsync(body, bytes, Length, cancellationToken);
        }
        catch
        {
            space.GiveDisk(bytes.Length);
            throw;
        }

        Length += bytes.Length;
        if (Length - upload.Record.Received >= SyncStep)
            Save();
    }

    /// <summary>Syncs the received bytes and saves the record. If the sync fails, the client must send those bytes again.</summary>
    public void Save()
    {
        try
        {
            DurableFile.Sync(body, "the upload's file");
        }
        catch (IOException)
        {
            space.GiveDisk(Length - upload.Record.Received);
            Length = upload.Record.Received;
            throw;
        }

        upload.Save(upload.Record with { Received = Length });
    }

    /// <summary>Saves the final response and discards the content.</summary>
    public void End(int status, string answer)
    {
        upload.Save(upload.Record with { Received = Length, Status = status, Answer = answer });
        RandomAccess.SetLength(body, 0);
        space.GiveDisk(Length);
    }

    /// <inheritdoc/>
    public void Read(long offset, Span<byte> destination)
    {
        for (int count; !destination.IsEmpty; destination = destination[count..], offset += count)
        {
            count = RandomAccess.Read(body, destination, offset);
            if (count == 0)
                throw new EndOfStreamException($"The upload ends before byte {offset}.");
        }
    }

    public void Dispose()
    {
        // Release the space of any bytes that were not saved.
        space.GiveDisk(Length - upload.Record.Received);
        body.Dispose();
        upload.Release();
    }
}
