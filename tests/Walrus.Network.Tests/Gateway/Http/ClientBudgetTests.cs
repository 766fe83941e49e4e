using System.Net;
using Microsoft.Extensions.Time.Testing;
using Walrus.Runtime.Http;

namespace Walrus.Network.Tests.Gateway.Http;

public sealed class ClientBudgetTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ClientBudget _budget;

    public ClientBudgetTests() => _budget = new ClientBudget(burst: 10, perSecond: 2, TimeSpan.FromSeconds(1), _time);

    [Fact]
    public async Task A_client_over_its_burst_limit_is_throttled_without_affecting_other_clients()
    {
        Assert.True(await PayAsync("10.0.0.1", 10));
        Task<bool> waiting = PayAsync("10.0.0.1", 2);
        Assert.False(await PayAsync("10.0.0.1", 1));
        Assert.True(await PayAsync("10.0.0.2", 10));
        Assert.False(waiting.IsCompleted);

        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(await waiting);
        _time.Advance(TimeSpan.FromHours(1));
        Assert.False(await PayAsync("10.0.0.1", 13));
        Assert.True(await PayAsync("10.0.0.1", 10));
    }

    [Theory]
    [InlineData("10.0.0.1", "::ffff:10.0.0.1", false)]
    [InlineData("2001:db8::1", "2001:db8::ffff:2", false)]
    [InlineData("2001:db8::1", "2001:db8:0:1::1", true)]
    public async Task Addresses_of_one_client_share_a_budget(string first, string second, bool isServed)
    {
        Assert.True(await PayAsync(first, 10));
        Assert.Equal(isServed, await PayAsync(second, 10));
    }

    private Task<bool> PayAsync(string client, int cost) =>
        _budget.TryPayAsync(IPAddress.Parse(client), cost, TestContext.Current.CancellationToken).AsTask();
}
