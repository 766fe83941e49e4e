using System.Collections.Concurrent;
using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Storage.Blobs;
using Walrus.Storage.Azure.Journals;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.StorageServers.Journals;

/// <summary>Counts the requests that a follower of an Azure journal sends, because each request costs money.</summary>
[Needs(Tool.Azurite)]
public sealed class AzureFollowerTests(AzuriteServer server) : IAsyncLifetime
{
    private readonly RequestCounter _requests = new();
    private readonly Timers _time = new();
    private AzureLedgerJournal _writer = null!;
    private BlobContainerClient _container = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        BlobContainerClient container = await server.GetContainerAsync();
        _writer = new AzureLedgerJournal(container);
        await _writer.AcquireWriterAsync(Cancel);
        await _writer.AppendAsync(0, [Bytes.Of("a")], Cancel);
        BlobClientOptions options = new();
        options.AddPolicy(_requests, HttpPipelinePosition.PerRetry);
        _container = new BlobServiceClient(await server.GetConnectionStringAsync(), options).GetBlobContainerClient(container.Name);
    }

    public ValueTask DisposeAsync() => _writer.DisposeAsync();

    [Fact]
    public async Task A_poll_that_finds_no_new_records_takes_one_request()
    {
        await using AzureLedgerJournal follower = new(_container);
        Assert.Equal(1, await follower.GetHeadAsync(Cancel));
        int before = _requests.Count;
        for (int look = 0; look < 5; look++)
            Assert.Equal(1, await follower.GetHeadAsync(Cancel));
        Assert.Equal(before + 5, _requests.Count);
    }

    [Fact]
    public async Task Polling_backs_off_while_the_journal_is_idle()
    {
        await using AzureLedgerJournal follower = new(_container, new AzureJournalOptions { Time = _time });
        ValueTask waiting = follower.WaitForAppendAsync(1, Cancel);
        await Until("the follower has waited seven times", () => _time.Waits.Count >= 7);
        Assert.Equal([200, 400, 800, 1600, 3200, 5000, 5000], _time.Waits.Take(7).Select(static wait => wait.TotalMilliseconds));
        await _writer.AppendAsync(1, [Bytes.Of("b")], Cancel);
        await waiting;
    }

    [Fact]
    public async Task A_follower_polls_immediately_when_it_is_told_about_new_records()
    {
        TimeSpan never = TimeSpan.FromHours(1);
        await using AzureLedgerJournal follower =
            new(_container, new AzureJournalOptions { PollInterval = never, MaxPollInterval = never });
        Task waiting = follower.WaitForAppendAsync(1, Cancel).AsTask();
        await _writer.AppendAsync(1, [Bytes.Of("b")], Cancel);
        while (!waiting.IsCompleted)
        {
            follower.Expect(2);
            await Task.Yield();
        }

        await waiting;
    }

    private sealed class RequestCounter : HttpPipelineSynchronousPolicy
    {
        private int _count;

        public int Count => Volatile.Read(ref _count);

        public override void OnSendingRequest(HttpMessage message) => Interlocked.Increment(ref _count);
    }

    /// <summary>Records the duration of each wait, and completes the wait immediately.</summary>
    private sealed class Timers : TimeProvider
    {
        public ConcurrentQueue<TimeSpan> Waits { get; } = new();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Waits.Enqueue(dueTime);
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
