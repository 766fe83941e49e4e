using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using CsCheck;
using Walrus.Hosting.Transport.Memory;

namespace Walrus.Network.Tests.Hosting.Transport;

public sealed class LendingPipeTests
{
    private const int Large = LendingPipe.MaxCopiedBytes + 1;

    private readonly LendingPipe _pipe = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_large_write_is_not_copied_and_completes_when_the_reader_has_consumed_it()
    {
        byte[] bytes = RandomNumberGenerator.GetBytes(Large);
        Task write = _pipe.WriteAsync(bytes, Cancellation).AsTask();

        ReadResult read = await _pipe.ReadAsync(Cancellation);
        Assert.True(read.Buffer.IsSingleSegment);
        Assert.True(MemoryMarshal.TryGetArray(read.Buffer.First, out ArraySegment<byte> seen) && seen.Array == bytes);
        _pipe.AdvanceTo(read.Buffer.GetPosition(Large - 1));
        Assert.False(write.IsCompleted);

        read = await _pipe.ReadAsync(Cancellation);
        Assert.Equal(bytes[^1..], read.Buffer.ToArray());
        _pipe.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        Assert.False(_pipe.TryRead(out _));
        Task<ReadResult> waiting = _pipe.ReadAsync(Cancellation).AsTask();
        Assert.False(waiting.IsCompleted);
        _pipe.CancelPendingRead();
        read = await waiting;
        Assert.Equal(1, read.Buffer.Length);
        _pipe.AdvanceTo(read.Buffer.End);
        await write.WaitAsync(Cancellation);
    }

    [Fact]
    public async Task Small_writes_complete_synchronously_until_too_many_are_buffered()
    {
        byte[] bytes = [1, 2, 3];
        Task last = Task.CompletedTask;
        int ended = 0;
        for (; last.IsCompleted && ended < 1000; ended++)
            last = _pipe.WriteAsync(bytes, Cancellation).AsTask();
        bytes.AsSpan().Clear();

        Assert.InRange(ended, 2, 100);
        ReadResult read = await _pipe.ReadAsync(Cancellation);
        Assert.Equal(3 * ended, read.Buffer.Length);
        Assert.Equal([1, 2, 3], read.Buffer.Slice(0, 3).ToArray());
        _pipe.AdvanceTo(read.Buffer.End);
        await last.WaitAsync(Cancellation);
    }

    [Fact, Scenario]
    public Task Data_round_trips_with_any_write_and_read_sizes() =>
        Gen.Select(Gen.Int[0, 3 * Large].Array[0, 12], Gen.Int[1, 2 * Large].Array[1, 20]).ForAllAsync(async drawn =>
        {
            var (writes, reads) = drawn;
            LendingPipe pipe = new();
            byte[] expected = RandomNumberGenerator.GetBytes(writes.Sum());
            Task writing = Task.Run(async () =>
            {
                int place = 0;
                foreach (int length in writes)
                {
                    await pipe.WriteAsync(expected.AsMemory(place, length), CancellationToken.None);
                    place += length;
                }
                pipe.End(reason: null);
            });

            List<byte> received = [];
            for (int turn = 0; ; turn++)
            {
                ReadResult read = await pipe.ReadAsync(CancellationToken.None);
                long take = Math.Min(reads[turn % reads.Length], read.Buffer.Length);
                received.AddRange(read.Buffer.Slice(0, take).ToArray());
                // Mark only the consumed bytes as examined, so that the next read returns the rest.
                pipe.AdvanceTo(read.Buffer.GetPosition(take));
                if (read.IsCompleted && take == read.Buffer.Length)
                    break;
            }
            await writing;
            Assert.True(received.SequenceEqual(expected));
        }, iter: 200);

    [Fact]
    public async Task A_canceled_write_completes_only_after_the_reader_releases_its_buffer()
    {
        using CancellationTokenSource patience = new();
        Task write = _pipe.WriteAsync(new byte[Large], patience.Token).AsTask();
        ReadResult read = await _pipe.ReadAsync(Cancellation);
        await patience.CancelAsync();
        Assert.False(write.IsCompleted);

        _pipe.AdvanceTo(read.Buffer.Start, read.Buffer.End);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => write);
        read = await _pipe.ReadAsync(Cancellation);
        Assert.True(read is { IsCompleted: true, Buffer.IsEmpty: true });
        await Assert.ThrowsAsync<IOException>(() => _pipe.WriteAsync(new byte[1], Cancellation).AsTask());
    }

    [Fact]
    public async Task A_write_that_is_not_being_read_is_canceled_immediately()
    {
        using CancellationTokenSource patience = new();
        Task write = _pipe.WriteAsync(new byte[Large], patience.Token).AsTask();
        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => write);
        ReadResult read = await _pipe.ReadAsync(Cancellation);
        Assert.True(read is { IsCompleted: true, Buffer.IsEmpty: true });
    }

    [Fact]
    public async Task Completion_delivers_buffered_data_but_an_error_is_thrown_immediately()
    {
        await _pipe.WriteAsync("ab"u8.ToArray(), Cancellation);
        _pipe.End(reason: null);
        ReadResult read = await _pipe.ReadAsync(Cancellation);
        Assert.Equal("ab"u8.ToArray(), read.Buffer.ToArray());
        Assert.True(read.IsCompleted);

        LendingPipe broken = new();
        await broken.WriteAsync("ab"u8.ToArray(), Cancellation);
        broken.End(new IOException("broken"));
        Assert.Equal("broken", (await Assert.ThrowsAsync<IOException>(() => broken.ReadAsync(Cancellation).AsTask())).Message);
    }

    [Fact]
    public async Task A_pending_read_completes_or_throws_when_the_pipe_ends()
    {
        Task<ReadResult> waiting = _pipe.ReadAsync(Cancellation).AsTask();
        _pipe.End(reason: null);
        Assert.True((await waiting).IsCompleted);

        LendingPipe broken = new();
        waiting = broken.ReadAsync(Cancellation).AsTask();
        broken.End(new IOException("broken"));
        await Assert.ThrowsAsync<IOException>(() => waiting);
    }

    [Fact]
    public async Task Writes_throw_after_the_reader_completes()
    {
        Task write = _pipe.WriteAsync(new byte[Large], Cancellation).AsTask();
        await _pipe.CompleteAsync();
        await Assert.ThrowsAsync<IOException>(() => write);
        await Assert.ThrowsAsync<IOException>(() => _pipe.WriteAsync(new byte[1], Cancellation).AsTask());
    }

    [Fact]
    public async Task Data_written_between_a_canceled_read_and_AdvanceTo_is_not_lost()
    {
        Task<ReadResult> waiting = _pipe.ReadAsync(Cancellation).AsTask();
        _pipe.CancelPendingRead();
        ReadResult canceled = await waiting;
        Assert.True(canceled is { IsCanceled: true, Buffer.IsEmpty: true });
        await _pipe.WriteAsync("ab"u8.ToArray(), Cancellation);
        _pipe.AdvanceTo(canceled.Buffer.Start, canceled.Buffer.End);

        ReadResult read = await _pipe.ReadAsync(Cancellation);
        Assert.Equal("ab"u8.ToArray(), read.Buffer.ToArray());
    }

    [Fact]
    public async Task A_canceled_read_consumes_no_data()
    {
        using CancellationTokenSource patience = new();
        Task<ReadResult> waiting = _pipe.ReadAsync(patience.Token).AsTask();
        await patience.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await _pipe.WriteAsync("ab"u8.ToArray(), Cancellation);
        Assert.Equal(2, (await _pipe.ReadAsync(Cancellation)).Buffer.Length);
        Assert.Throws<InvalidOperationException>(() => _pipe.TryRead(out _));
    }
}
