using System.Buffers;

namespace Walrus.Hosting.Transport.Memory;

/// <summary>
/// One write in a <see cref="LendingPipe"/>. It is either a copy, or the writer's own buffer, in which case the writer waits for it.
/// </summary>
internal sealed class LentPiece : ReadOnlySequenceSegment<byte>
{
    private readonly IMemoryOwner<byte>? _copy;
    private readonly TaskCompletionSource? _lender;

    private LentPiece(ReadOnlyMemory<byte> bytes, long place, IMemoryOwner<byte>? copy, TaskCompletionSource? lender)
    {
        (Memory, RunningIndex) = (bytes, place);
        (_copy, _lender) = (copy, lender);
    }

    /// <summary>Whether this is the writer's own buffer, for which the writer is waiting.</summary>
    public bool IsLent => _lender is not null;

    /// <summary>Completes when the writer may reuse its buffer. It is null for a copy.</summary>
    public Task? Returned => _lender?.Task;

    /// <summary>The stream offset just past the last byte.</summary>
    public long End => RunningIndex + Memory.Length;

    /// <summary>The next piece in the pipe.</summary>
    public LentPiece? Following => (LentPiece?)Next;

    /// <summary>Wraps the writer's buffer without copying it.</summary>
    public static LentPiece Of(ReadOnlyMemory<byte> bytes, long place) =>
        new(bytes, place, copy: null, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

    /// <summary>Copies the bytes into a pooled block.</summary>
    public static LentPiece CopyOf(ReadOnlyMemory<byte> bytes, long place)
    {
        IMemoryOwner<byte> copy = ConnectionMemory.OfProcess.Rent(bytes.Length);
        bytes.CopyTo(copy.Memory);
        return new(copy.Memory[..bytes.Length], place, copy, lender: null);
    }

    /// <summary>Links the next piece to this one.</summary>
    public void Append(LentPiece following) => Next = following;

    /// <summary>Releases the piece once it is no longer read.</summary>
    public void GiveBack(Exception? failure)
    {
        _copy?.Dispose();
        if (failure is null)
            _lender?.SetResult();
        else
            _lender?.SetException(failure);
    }
}
