using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;

namespace Walrus.Hosting.Transport.Memory;

/// <summary>
/// One direction of an in-memory connection. A large write is not copied: the reader reads directly from the writer's buffer, and the write
/// completes when the reader has consumed it. A small write is copied and completes immediately. The pipe supports one writer and one
/// reader at a time. Closing either side ends the other side's pending calls.
/// </summary>
internal sealed class LendingPipe : PipeReader
{
    /// <summary>Larger writes are not copied. Up to this size, a copy is cheaper than synchronizing the reader and the writer.</summary>
    public const int MaxCopiedBytes = 32 << 10;

    private const int MaxCopies = 16;

    private readonly Lock _gate = new();
    private LentPiece? _first;
    private LentPiece? _last;
    private int _copies;
    private long _written;
    private long _read;
    private long _consumed;
    private long _examined;
    private bool _isReading;
    private bool _isCanceled;
    private bool _isEnded;
    private bool _isBroken;
    private bool _isAbandoned;
    private Exception? _reason;
    private TaskCompletionSource<ReadResult>? _waiting;

    /// <summary>Sends bytes. Once the call has completed, successfully or not, the buffer is no longer read.</summary>
    /// <exception cref="IOException">The connection is closed.</exception>
    /// <exception cref="OperationCanceledException">
    /// The write was cancelled. This closes the connection, because some bytes may have been read.
    /// </exception>
    public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (Append(bytes) is not { } returned)
            return;
        try
        {
            await using (cancellationToken.UnsafeRegister(
                static pipe => ((LendingPipe)pipe!).End(reason: null), this).ConfigureAwait(false))
                await returned.ConfigureAwait(false);
        }
        catch (IOException) when (cancellationToken.IsCancellationRequested)
        {
            throw new OperationCanceledException(cancellationToken);
        }
    }

    /// <summary>
    /// Completes the writing side. If a reason is given, the reader fails with it immediately. Otherwise, the reader receives the buffered
    /// bytes and then the end of the stream.
    /// </summary>
    public void End(Exception? reason)
    {
        lock (_gate)
        {
            if (_isEnded)
                return;
            (_isEnded, _reason) = (true, reason);
            _isBroken = _last is { IsLent: true };
            if (_isBroken && !_isReading)
                DropAll();
        }
        Wake();
    }

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result)
    {
        lock (_gate)
            return TryTake(out result);
    }

    /// <inheritdoc/>
    public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        TaskCompletionSource<ReadResult> waiting;
        lock (_gate)
        {
            if (TryTake(out ReadResult result))
                return new(result);
            waiting = _waiting = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
        return cancellationToken.CanBeCanceled ? WaitAsync(waiting, cancellationToken) : new(waiting.Task);
    }

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        lock (_gate)
        {
            if (_isAbandoned)
                return;
            if (!_isReading)
                throw new InvalidOperationException("Nothing was read that could be advanced over.");
            _isReading = false;
            _consumed = PlaceOf(consumed);
            _examined = Math.Max(_consumed, PlaceOf(examined));
            while (_first is { } piece && piece.End <= _consumed)
                DropFirst(failure: null);
            if (_isBroken)
                DropAll();
        }
    }

    /// <inheritdoc/>
    public override void CancelPendingRead()
    {
        lock (_gate)
            _isCanceled = true;
        Wake();
    }

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null)
    {
        lock (_gate)
        {
            _isAbandoned = true;
            DropAll();
        }
    }

    /// <summary>Queues the bytes. Returns a task that completes when the reader has consumed them, or null if they were copied.</summary>
    private Task? Append(ReadOnlyMemory<byte> bytes)
    {
        LentPiece piece;
        lock (_gate)
        {
            if (_isEnded || _isAbandoned)
                throw Broken();
            if (bytes.IsEmpty)
                return null;
            bool isCopied = bytes.Length <= MaxCopiedBytes && _copies < MaxCopies;
            piece = isCopied ? LentPiece.CopyOf(bytes, _written) : LentPiece.Of(bytes, _written);
            _copies += isCopied ? 1 : 0;
            _written = piece.End;
            _last?.Append(piece);
            _last = piece;
            _first ??= piece;
        }
        Wake();
        return piece.Returned;
    }

    /// <summary>Completes a pending read, if there is something to return.</summary>
    private void Wake()
    {
        TaskCompletionSource<ReadResult>? waiting;
        ReadResult result = default;
        Exception? reason;
        lock (_gate)
        {
            waiting = _waiting;
            reason = _reason;
            if (waiting is null || (reason is null && !TryTake(out result)))
                return;
            _waiting = null;
        }
        if (reason is not null)
            waiting.SetException(reason);
        else
            waiting.SetResult(result);
    }

    private async ValueTask<ReadResult> WaitAsync(TaskCompletionSource<ReadResult> waiting, CancellationToken cancellationToken)
    {
        await using (cancellationToken.UnsafeRegister(_ => StopWaiting(waiting, cancellationToken), null).ConfigureAwait(false))
            return await waiting.Task.ConfigureAwait(false);
    }

    private void StopWaiting(TaskCompletionSource<ReadResult> waiting, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_waiting != waiting)
                return;
            _waiting = null;
        }
        waiting.SetCanceled(cancellationToken);
    }

    private bool TryTake(out ReadResult result)
    {
        if (_isReading || _isAbandoned)
            throw new InvalidOperationException("Another read is under way, or the reader is done.");
        if (_reason is not null)
            throw _reason;
        result = default;
        if (!_isCanceled && !_isEnded && _written == _examined)
            return false;
        result = new ReadResult(Unread(), _isCanceled, _isEnded);
        _read = _written;
        (_isReading, _isCanceled) = (true, false);
        return true;
    }

    private ReadOnlySequence<byte> Unread() => _first is null || _last is null
        ? ReadOnlySequence<byte>.Empty
        : new(_first, (int)(_consumed - _first.RunningIndex), _last, _last.Memory.Length);

    /// <summary>
    /// Converts a position to an offset. A position in an empty sequence maps to the end of that read, as more data may have arrived.
    /// </summary>
    private long PlaceOf(SequencePosition position) =>
        position.GetObject() is LentPiece piece ? piece.RunningIndex + position.GetInteger() : _read;

    private void DropAll()
    {
        while (_first is not null)
            DropFirst(Broken());
        _consumed = _examined = _written;
    }

    private void DropFirst(Exception? failure)
    {
        LentPiece piece = _first!;
        _first = piece.Following;
        if (_first is null)
            _last = null;
        _copies -= piece.IsLent ? 0 : 1;
        piece.GiveBack(failure);
    }

    private static IOException Broken() => new("The connection is closed.", new SocketException((int)SocketError.ConnectionReset));
}
