using Microsoft.Extensions.Time.Testing;
using Walrus.Client.StorageNodes;

namespace Walrus.Client.Tests.StorageNodes;

public sealed class QuorumRequestsTests
{
    private const int Needed = 4, ShardsPerNode = 2;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new();
    private readonly List<Task<bool>> _requests = [];

    private enum Peer
    {
        Agrees,
        Refuses,
        Silent,
        Fails,
    }

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_first_wave_asks_only_as_many_nodes_as_are_needed()
    {
        Assert.True(await CollectAsync([Peer.Agrees, Peer.Agrees, Peer.Agrees], Test));
        Assert.Equal(2, _requests.Count);
    }

    [Fact]
    public async Task A_refusing_node_is_replaced_without_waiting()
    {
        Assert.True(await CollectAsync([Peer.Refuses, Peer.Agrees, Peer.Agrees, Peer.Agrees], Test));
        Assert.Equal(3, _requests.Count);
    }

    [Fact]
    public async Task The_responses_end_when_no_node_is_left()
    {
        Assert.False(await CollectAsync([], Test));
        Assert.False(await CollectAsync([Peer.Refuses, Peer.Agrees, Peer.Refuses], Test));
        Assert.Equal(3, _requests.Count);
    }

    [Fact]
    public async Task All_nodes_are_asked_when_one_stays_silent()
    {
        Task<bool> collecting = CollectAsync([Peer.Silent, Peer.Agrees, Peer.Silent, Peer.Agrees], Test);
        Assert.Equal(2, _requests.Count);
        _time.Advance(Patience);
        Assert.True(await collecting);
        Assert.Equal([true, false, true, false], _requests.Select(static request => request.IsCanceled));
    }

    [Fact]
    public async Task Without_a_wave_a_silent_node_delays_nothing()
    {
        var responses = QuorumRequests.AskAsync<Peer, bool>([Peer.Silent, Peer.Agrees], AskAsync, wave: null, Test);
        Assert.Equal((Peer.Agrees, true), await responses.FirstAsync(Test));
        Assert.True(_requests[0].IsCanceled);
    }

    [Fact]
    public async Task An_unexpected_failure_reaches_the_caller_and_cancels_the_other_requests()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => CollectAsync([Peer.Silent, Peer.Fails], Test));
        Assert.True(_requests[0].IsCanceled);
    }

    [Fact]
    public async Task Cancellation_ends_all_requests()
    {
        using CancellationTokenSource caller = new();
        Task<bool> collecting = CollectAsync([Peer.Silent, Peer.Silent, Peer.Silent], caller.Token);
        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => collecting);
        Assert.All(_requests, static request => Assert.True(request.IsCanceled));
    }

    private async Task<bool> CollectAsync(Peer[] nodes, CancellationToken cancellationToken)
    {
        int missing = Needed;
        FirstWave<Peer> wave = new(() => missing, static _ => ShardsPerNode, Patience, _time);
        await foreach ((_, bool agrees) in QuorumRequests.AskAsync(nodes, AskAsync, wave, cancellationToken))
        {
            missing -= agrees ? ShardsPerNode : 0;
            if (missing == 0)
                return true;
        }

        return false;
    }

    private Task<bool> AskAsync(Peer node, CancellationToken cancellationToken)
    {
        _requests.Add(node switch
        {
            Peer.Silent => new TaskCompletionSource<bool>().Task.WaitAsync(cancellationToken),
            Peer.Fails => Task.FromException<bool>(new InvalidOperationException()),
            _ => Task.FromResult(node == Peer.Agrees),
        });
        return _requests[^1];
    }
}
