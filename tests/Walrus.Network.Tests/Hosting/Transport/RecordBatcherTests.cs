using System.IO.Pipelines;
using Walrus.Hosting.Transport;

namespace Walrus.Network.Tests.Hosting.Transport;

public sealed class RecordBatcherTests
{
    private const int Record = 16 << 10;

    private readonly Pipe _socket = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Records_are_buffered_until_a_flush_or_the_end_of_the_connection()
    {
        RecordBatcher batcher = new(_socket.Writer);
        await batcher.WriteAsync(new byte[Record], Cancel);
        await batcher.WriteAsync(new byte[Record], Cancel);
        Assert.Equal(0, Send());
        await batcher.FlushAsync(Cancel);
        Assert.Equal(2 * Record, Send());

        await batcher.WriteAsync(new byte[7], Cancel);
        await batcher.CompleteAsync();
        Assert.Equal(7, Send());
    }

    [Fact]
    public async Task A_full_batch_applies_backpressure_when_the_client_is_slow()
    {
        RecordBatcher batcher = new(_socket.Writer);
        for (int records = 0; records < 15; records++)
            await batcher.WriteAsync(new byte[Record], Cancel);
        ValueTask<FlushResult> last = batcher.WriteAsync(new byte[Record], Cancel);
        Assert.False(last.IsCompleted);
        Assert.Equal(16 * Record, Send());
        await last;
    }

    private long Send()
    {
        if (!_socket.Reader.TryRead(out ReadResult read))
            return 0;
        long length = read.Buffer.Length;
        _socket.Reader.AdvanceTo(read.Buffer.End);
        return length;
    }
}
