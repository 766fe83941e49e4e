using System.Collections.Concurrent;
using Walrus.S3.Content;
using Walrus.S3.Model;

namespace Walrus.Network.Tests.S3.Content;

public sealed class RelayTests
{
    private readonly Relay _relay = new();
    private readonly ConcurrentQueue<int> _written = [];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Next_segment_is_prefetched_near_the_end_of_the_previous_one_and_written_in_order()
    {
        Segment first = new(1, Length: Relay.LeadBytes + 2), second = new(2), third = new(3);
        second.Finish.SetResult();
        third.Finish.SetResult();
        Task copy = RunAsync(first, second, third);
        Assert.Equal(0, second.Starts);

        first.Continue.SetResult();
        await Until("the second segment has started", () => second.Starts == 1);
        second.Continue.SetResult();
        third.Continue.SetResult();
        Assert.Equal([1, 1], _written);
        Assert.Equal(0, third.Starts);

        first.Finish.SetResult();
        await copy;
        Assert.Equal([1, 1, 2, 2, 3, 3], _written);
    }

    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public async Task Only_compact_segments_load_together(bool isSecondCompact, bool isThirdCompact, bool overlaps)
    {
        TaskCompletionSource decoded = new();
        Segment first = new(1), second = new(2, Length: 2 * Relay.LeadBytes) { Opens = decoded.Task, IsCompact = isSecondCompact };
        Segment third = new(3) { IsCompact = isThirdCompact };
        Array.ForEach([first, second, third], static segment => segment.End());
        Task copy = RunAsync(first, second, third);
        if (overlaps)
            await Until("the third segment has started", () => third.Starts == 1);

        decoded.SetResult();
        await copy;
        Assert.Equal(overlaps, third.WasEarly);
        Assert.Equal([1, 1, 2, 2, 3, 3], _written);
    }

    [Fact]
    public async Task The_number_of_prefetching_downloads_is_limited()
    {
        for (int round = 0; round < 2; round++)
        {
            List<(Segment First, Segment Second, Task Copy)> downloads = [];
            for (int i = 0; i <= Relay.MaxEarlyStarts; i++)
            {
                Segment first = new(1), second = new(2);
                downloads.Add((first, second, RunAsync(first, second)));
                if (i < Relay.MaxEarlyStarts)
                    await Until("the second segment has started", () => second.Starts == 1);
            }

            foreach ((Segment first, Segment second, Task copy) in downloads.AsEnumerable().Reverse())
            {
                first.End();
                second.End();
                await copy;
            }

            Assert.Equal([true, true, false], downloads.Select(static download => download.Second.WasEarly));
        }
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task Segment_that_fails_while_prefetching_is_retried_once(int failures, bool succeeds)
    {
        Segment first = new(1), second = new(2) { Failures = failures };
        second.End();
        Task copy = RunAsync(first, second);
        await Until("the second segment has failed", () => second.Starts == 1);
        first.End();

        Assert.Equal(succeeds, await Record.ExceptionAsync(() => copy) is not IOException);
        Assert.Equal(succeeds ? [1, 1, 2, 2] : [1, 1], _written);
    }

    [Fact]
    public async Task Failure_cancels_the_next_segment_before_it_writes()
    {
        Segment first = new(1), second = new(2) { Opens = new TaskCompletionSource().Task };
        Task copy = RunAsync(first, second);
        await Until("the second segment has started", () => second.Starts == 1);
        first.Continue.SetException(new InvalidDataException());

        await Assert.ThrowsAsync<InvalidDataException>(() => copy);
        Assert.True(second.HasEnded);
        Assert.Equal([1], _written);
    }

    private Task RunAsync(params Segment[] segments) => _relay.RunAsync(
        segments.Select(static segment => (segment.Length, segment.IsCompact, (Relay.Copy)segment.CopyAsync)),
        bytes =>
        {
            _written.Enqueue(bytes.Span[0]);
            return ValueTask.CompletedTask;
        },
        Test);

    /// <summary>A fake segment that writes its number twice, and waits after each write.</summary>
    private sealed record Segment(byte Number, long Length = 2)
    {
        public TaskCompletionSource Continue { get; } = new();

        public TaskCompletionSource Finish { get; } = new();

        public Task Opens { get; init; } = Task.CompletedTask;

        public bool IsCompact { get; init; }

        public int Failures { get; init; }

        public int Starts { get; private set; }

        public bool WasEarly { get; private set; }

        public bool HasEnded { get; private set; }

        public void End()
        {
            Continue.SetResult();
            Finish.SetResult();
        }

        public async Task CopyAsync(ByteSink sink, Task turn, CancellationToken cancellationToken)
        {
            WasEarly = !turn.IsCompleted;
            if (++Starts <= Failures)
                throw new IOException();
            try
            {
                await Opens.WaitAsync(cancellationToken);
                await sink(new[] { Number });
                await Continue.Task;
                await sink(new[] { Number });
                await Finish.Task;
            }
            finally
            {
                HasEnded = true;
            }
        }
    }
}
