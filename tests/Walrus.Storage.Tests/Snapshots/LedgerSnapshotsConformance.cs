using Walrus.Storage.Snapshots;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Snapshots;

/// <summary>Conformance tests that run against every snapshot store implementation.</summary>
public abstract class LedgerSnapshotsConformance
{
    protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private protected abstract ILedgerSnapshots Store { get; }

    [Fact]
    public async Task Frames_are_read_back_unchanged()
    {
        byte[][] frames = [Bytes.Random(1, 3_000_000), [], [7], Bytes.Random(2, 100)];
        await Store.WriteAsync(5, Pieces(frames), Cancel);
        Assert.Equal([5], await Store.ListAsync(Cancel));
        Assert.Equal(frames, await FramesAsync(Store, 5), static (expected, read) => expected.AsSpan().SequenceEqual(read));
    }

    [Fact]
    public async Task Only_the_two_newest_snapshots_are_kept()
    {
        foreach (long position in new long[] { 3, 10, 9, 2_000_000_000_000 })
            await Store.WriteAsync(position, Pieces([[(byte)position]]), Cancel);
        Assert.Equal([2_000_000_000_000, 10], await Store.ListAsync(Cancel));
        await Assert.ThrowsAsync<FileNotFoundException>(() => FramesAsync(Store, 3));
    }

    [Fact]
    public async Task A_snapshot_replaces_an_existing_one_at_the_same_position()
    {
        await Store.WriteAsync(1, Pieces([[1]]), Cancel);
        await Store.WriteAsync(1, Pieces([[2], [3]]), Cancel);
        Assert.Equal([1], await Store.ListAsync(Cancel));
        Assert.Equal([[2], [3]], await FramesAsync(Store, 1));
    }

    [Fact]
    public async Task A_cancelled_or_failed_write_keeps_the_existing_snapshots()
    {
        await Store.WriteAsync(1, Pieces([[1]]), Cancel);
        using CancellationTokenSource giveUp = new();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Store.WriteAsync(2, CancelAfterOne(giveUp), giveUp.Token).AsTask());
        await Assert.ThrowsAsync<InvalidOperationException>(() => Store.WriteAsync(3, Failing(), Cancel).AsTask());
        Assert.Equal([1], await Store.ListAsync(Cancel));
        Assert.Equal([[1]], await FramesAsync(Store, 1));
        await Store.WriteAsync(4, Pieces([[4]]), Cancel);
        Assert.Equal([4, 1], await Store.ListAsync(Cancel));
    }

    private protected static async Task<List<byte[]>> FramesAsync(ILedgerSnapshots store, long position)
    {
        List<byte[]> frames = [];
        await foreach (ReadOnlyMemory<byte> frame in store.ReadAsync(position, Cancel))
            frames.Add(frame.ToArray());
        return frames;
    }

    /// <summary>Yields the frames in one reused buffer, as the ledger does.</summary>
    protected static IEnumerable<ReadOnlyMemory<byte>> Pieces(byte[][] frames)
    {
        byte[] buffer = new byte[frames.Max(static frame => frame.Length)];
        foreach (byte[] frame in frames)
        {
            frame.CopyTo(buffer, 0);
            yield return buffer.AsMemory(0, frame.Length);
        }
    }

    private static IEnumerable<ReadOnlyMemory<byte>> CancelAfterOne(CancellationTokenSource giveUp)
    {
        yield return new byte[1];
        giveUp.Cancel();
        yield return new byte[1];
    }

    private static IEnumerable<ReadOnlyMemory<byte>> Failing()
    {
        yield return new byte[1];
        throw new InvalidOperationException("The state could not be written.");
    }
}
