using System.Collections.Concurrent;
using Walrus.Client.Buffers;
using Walrus.Client.Committees;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.StorageNodes;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Runtime.Operations.Health;

/// <summary>
/// Finds the nodes that call themselves healthy, but fail real requests. A failed request only raises a doubt, because a stranger may have
/// shaped it. Each probe then sends a request of the same kind, and the node counts as failed for as long as that fails too.
/// </summary>
internal sealed class RequestEvidence
{
    private readonly ConcurrentDictionary<(ObjectId Node, bool IsRead), Doubt> _doubts = new();
    private readonly WakeUpSignal _failures = new();
    private bool _hasFailed;

    public void NoteFailedUpload(CommitteeMember node, Exception failure)
    {
        if (RefusesUploads(failure))
            _doubts.TryAdd((node.NodeId, IsRead: false), new Doubt(Blob: default));
    }

    public void NoteCorruptAnswer(ObjectId node, BlobId blob) => _doubts.TryAdd((node, IsRead: true), new Doubt(blob));

    /// <summary>Takes note that a whole read or upload has failed for lack of nodes. This only makes the next probe come sooner.</summary>
    public void NoteFailedRequest()
    {
        Volatile.Write(ref _hasFailed, true);
        _failures.Raise();
    }

    public Task NextFailedRequest() => _failures.Next();

    /// <summary>Returns whether a whole request has failed since the last call.</summary>
    public bool TakeFailedRequest() => Interlocked.Exchange(ref _hasFailed, false);

    /// <summary>Lists the doubts that a check has confirmed, or returns null if there are none.</summary>
    public DoubtBody[]? ListConfirmed() => _doubts.Where(static doubt => doubt.Value.IsConfirmed)
        .Select(static doubt => new DoubtBody(doubt.Key.Node, doubt.Key.IsRead ? $"{doubt.Value.Blob}" : null))
        .ToArray() is [_, ..] confirmed ? confirmed : null;

    /// <summary>Takes over the doubts of other processes, to check them from here. Returns whether any of them is new.</summary>
    public bool Adopt(IEnumerable<DoubtBody> doubts)
    {
        bool hasNew = false;
        foreach (DoubtBody doubt in doubts)
            hasNew |= _doubts.TryAdd((doubt.Node, doubt.Blob is not null), new(doubt.Blob is { } blob ? BlobId.Parse(blob) : default));
        return hasNew;
    }

    /// <summary>Checks the doubts about a node, and returns the problems that it has, as named in <see cref="NodeHandicaps"/>.</summary>
    public async Task<string[]> CheckAsync(ObjectId node, StorageNodeClient client, int shards, CancellationToken cancellationToken)
    {
        List<string> problems = [];
        // No blob has this id, so a working node refuses the upload as invalid, and stores nothing.
        if (await FailsAsync((node, IsRead: false), _ => client.PutMetadataAsync(blob: default, metadata: default, cancellationToken)))
            problems.Add(Problems.NodeDisk.Name);
        if (await FailsAsync((node, IsRead: true), blob => ReadMetadataAsync(client, blob, shards, cancellationToken)))
            problems.Add(Problems.NodeCorrupt.Name);
        return [.. problems];
    }

    /// <summary>Returns whether a failure does not depend on the upload. An error without an envelope comes from a proxy.</summary>
    private static bool RefusesUploads(Exception failure) =>
        failure is StorageNodeRefusedException { IsUnwritable: true }
            or StorageNodeRefusedException { Envelope: null, HttpStatus: 403 or 405 or 500 or 502 };

    private static async Task ReadMetadataAsync(StorageNodeClient client, BlobId blob, int shards, CancellationToken cancellationToken)
    {
        using PooledBytes body = await client.GetMetadataAsync(blob, cancellationToken);
        VerifiedBlobMetadata.Verify(blob, BcsFormat.FromBytes<BlobMetadataWithId>(body.Memory.Span).Metadata, new(shards));
    }

    private async Task<bool> FailsAsync((ObjectId Node, bool IsRead) key, Func<BlobId, Task> check)
    {
        if (!_doubts.TryGetValue(key, out Doubt? doubt))
            return false;
        try
        {
            await check(doubt.Blob);
        }
        catch (Exception failure) when (key.IsRead ? failure is ProtocolException or InvalidNodeAnswerException : RefusesUploads(failure))
        {
            _doubts[key] = doubt with { IsConfirmed = true };
            return true;
        }
        catch (StorageNodeException failure) when (failure is not StorageNodeRefusedException { IsTransient: false })
        {
            // A node that is overloaded, or pauses for a storage challenge, has neither passed nor failed.
            return doubt.IsConfirmed;
        }
        catch (StorageNodeRefusedException)
        {
            // A working node refuses the empty upload, and a read of a blob that has ended since.
        }

        _doubts.TryRemove(key, out _);
        return false;
    }

    private sealed record Doubt(BlobId Blob, bool IsConfirmed = false);
}
