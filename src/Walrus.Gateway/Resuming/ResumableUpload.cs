using System.Diagnostics.CodeAnalysis;
using Microsoft.Win32.SafeHandles;
using Walrus.Core.Encoding;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway.Resuming;

/// <summary>
/// A body that comes in several requests, one at a time. A later request takes the place of an earlier: a client that comes again has lost
/// the connection that the server may still believe in.
/// </summary>
[SuppressMessage(
    "Reliability", "CA1001",
    Justification = "Requests may still wait for a turn when the upload is given up; a semaphore without a wait handle holds nothing.")]
internal sealed class ResumableUpload(string id, UploadRecord record, UploadFiles files, SpoolSpace space, TimeProvider time)
{
    /// <summary>How long an upload waits for its client.</summary>
    private static readonly TimeSpan Retention = TimeSpan.FromDays(1);

    /// <summary>How long one waits that has no bytes yet.</summary>
    public static readonly TimeSpan EmptyRetention = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly SemaphoreSlim _free = new(1);
    private CancellationTokenSource? _present;
    private int _waiting;

    /// <summary>The name in its URL: any client that knows it can continue the upload.</summary>
    public string Id => id;

    /// <summary>Its persistent state, apart from its bytes.</summary>
    public UploadRecord Record { get; private set; } = record;

    /// <summary>Whether the client has sent everything.</summary>
    public bool IsComplete { get; set; } = record.Status is not null;

    /// <summary>How long it still waits for its client.</summary>
    public TimeSpan TimeLeft => Record.LastUsed + (Record.Received == 0 ? EmptyRetention : Retention) - time.GetUtcNow();

    /// <summary>Whether no request works on it.</summary>
    public bool IsIdle => _free.CurrentCount > 0;

    /// <summary>Ends the request that waits for bytes, if there is one, and takes over.</summary>
    public async Task<UploadTurn> TakeAsync(CancellationToken client)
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
            // Another came while this one was let in.
            if (_waiting > 0)
                _present.Cancel();
            return new UploadTurn(this, files.OpenBody(id), space, _present.Token);
        }
    }

    /// <summary>The turn has ended.</summary>
    public void Release()
    {
        lock (_lock)
        {
            _present?.Dispose();
            _present = null;
        }

        _free.Release();
    }

    /// <summary>Keeps another record.</summary>
    public void Save(UploadRecord changed)
    {
        Record = changed with { LastUsed = time.GetUtcNow() };
        files.Save(id, Record);
    }

    /// <summary>Notes how long the whole body is; kept with the next bytes.</summary>
    public void NoteLength(long length) => Record = Record with { Length = length };

    private void Announce(int change)
    {
        lock (_lock)
        {
            _waiting += change;
            // Asynchronous, so that the cancelled request does not continue under the lock.
            if (change > 0)
                _ = _present?.CancelAsync();
        }
    }
}

/// <summary>The persistent state of a resumable upload, apart from its bytes.</summary>
internal sealed record UploadRecord
{
    /// <summary>The format that this program writes and reads.</summary>
    public const int CurrentVersion = 1;

    public int Version { get; init; } = CurrentVersion;

    /// <summary>Query of the request that began it: how the blob is to be stored.</summary>
    public required string Query { get; init; }

    /// <summary>The file name and content type from that request, as attributes of the blob object.</summary>
    public KeyValuePair<string, string>[] Attributes { get; init; } = [];

    /// <summary>Makes the store of this upload one store, however often it is tried.</summary>
    public required string Key { get; init; }

    /// <summary>Bytes of the whole body, if the client has said so.</summary>
    public long? Length { get; init; }

    /// <summary>Bytes that survive a loss of power.</summary>
    public long Received { get; init; }

    /// <summary>When the client was last here.</summary>
    public DateTimeOffset LastUsed { get; init; }

    /// <summary>Status of the store's answer; null until there is one.</summary>
    public int? Status { get; init; }

    /// <summary>Body of the store's answer.</summary>
    public string? Answer { get; init; }
}

/// <summary>
/// One request's access to an upload: it appends bytes, or reads all of them. Dispose it, so that the next gets its turn.
/// </summary>
/// <param name="upload">The upload.</param>
/// <param name="body">Its bytes.</param>
/// <param name="space">What they take room from.</param>
/// <param name="ended">Cancelled when the client has gone, or comes again.</param>
internal sealed class UploadTurn(ResumableUpload upload, SafeFileHandle body, SpoolSpace space, CancellationToken ended)
    : IBlobSource, IDisposable
{
    // How much a crash of this process can make a client send again.
    private const long SyncStep = 16 << 20;

    /// <summary>Cancelled when the client has gone, or comes again.</summary>
    public CancellationToken Ended => ended;

    /// <summary>Bytes that are here.</summary>
    public long Length { get; private set; } = upload.Record.Received;

    /// <summary>Whether more came than the client announced. Nothing of that is kept.</summary>
    public bool IsTooLong { get; private set; }

    /// <summary>Appends bytes.</summary>
    /// <exception cref="SpoolFullException">There is no room for them.</exception>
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

    /// <summary>Makes durable what is here.</summary>
    public void Save()
    {
        RandomAccess.FlushToDisk(body);
        upload.Save(upload.Record with { Received = Length });
    }

    /// <summary>Keeps the answer instead of the bytes.</summary>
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
        // What could not be kept.
        space.GiveDisk(Length - upload.Record.Received);
        body.Dispose();
        upload.Release();
    }
}
