using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Reading;
using Walrus.Client.StorageNodes;

namespace Walrus.Client.Tests.Reading;

public sealed class HedgedRequestsTests
{
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(1);
    private readonly FakeTimeProvider _time = new();
    private readonly List<int> _discarded = [];
    private int _asked;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private HedgedRequests<int> HedgedRequests(int needed, int parallel) => new(needed, parallel, Slow, _time, _discarded.Add);

    private Func<CancellationToken, Task<int>> Answer(int value) => _ =>
    {
        _asked++;
        return Task.FromResult(value);
    };

    private Func<CancellationToken, Task<int>> Failure() => _ =>
    {
        _asked++;
        return Task.FromException<int>(new NodeUnreachableException(new Uri("http://node/"), UnreachableKind.Refused, "no"));
    };

    private Func<CancellationToken, Task<int>> Silence() => async token =>
    {
        _asked++;
        return await new TaskCompletionSource<int>().Task.WaitAsync(token);
    };

    [Fact]
    public async Task Only_the_required_number_of_requests_is_sent()
    {
        Assert.Equal([1, 2], (await HedgedRequests(2, 5).RunAsync([Answer(1), Answer(2), Answer(3)], Test))!.Order());
        Assert.Equal(2, _asked);
    }

    [Fact]
    public async Task Failed_requests_are_replaced()
    {
        HedgedRequests<int> gathering = HedgedRequests(2, 2);
        Assert.Equal([1, 2], (await gathering.RunAsync([Failure(), Answer(1), Failure(), Answer(2), Answer(3)], Test))!.Order());
        Assert.Equal(4, _asked);
        Assert.Equal(2, gathering.Failures.Count);
    }

    [Fact]
    public async Task The_result_is_null_when_too_few_requests_succeed()
    {
        Assert.Null(await HedgedRequests(2, 2).RunAsync([Failure(), Answer(1), Failure()], Test));
        Assert.Equal([1], _discarded);
        Assert.Null(await HedgedRequests(1, 1).RunAsync([], Test));
    }

    [Fact]
    public async Task Slow_requests_are_hedged()
    {
        Task<IReadOnlyList<int>?> gathering = HedgedRequests(2, 2).RunAsync([Answer(1), Silence(), Silence(), Answer(2)], Test);
        Assert.Equal(2, _asked);
        _time.Advance(Slow);
        await Task.Yield();
        await Until("three nodes are asked", () => _asked >= 3);
        _time.Advance(Slow);
        Assert.Equal([1, 2], (await gathering)!.Order());
        Assert.Equal(4, _asked);
    }

    [Theory, InlineData(32, 5), InlineData(4, 9), InlineData(1, 28)]
    public async Task Number_of_hedged_requests_doubles_while_candidates_keep_hanging(int parallel, int waits)
    {
        ImpatientTime time = new();
        HedgedRequests<int> gathering = new(needed: 1, parallel, Slow, time, _discarded.Add);
        Assert.Equal([7], await gathering.RunAsync([.. Enumerable.Repeat(Silence(), 28), Answer(7)], Test));
        Assert.Equal(waits, time.Waits);
    }

    [Fact]
    public async Task Unexpected_exception_propagates_and_discards_collected_responses()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => HedgedRequests(2, 2).RunAsync([Answer(5), _ => Task.FromException<int>(new InvalidOperationException())], Test));
        Assert.All(_discarded, value => Assert.Equal(5, value));
    }

    /// <summary>A time provider that fires every timer immediately, and counts the timers.</summary>
    private sealed class ImpatientTime : TimeProvider
    {
        public int Waits { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Waits++;
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
