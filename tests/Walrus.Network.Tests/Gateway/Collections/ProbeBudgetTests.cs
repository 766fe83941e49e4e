using System.Net;
using Microsoft.Extensions.Time.Testing;
using Walrus.Gateway.Collections;
using Walrus.Runtime.Http;

namespace Walrus.Network.Tests.Gateway.Collections;

public sealed class ProbeBudgetTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ProbeBudget _budget;

    public ProbeBudgetTests() => _budget = new ProbeBudget(_time);

    [Fact]
    public async Task A_client_that_exceeds_its_own_budget_is_refused()
    {
        Assert.True(await ProbeAsync(client: 1));

        await Assert.ThrowsAsync<RefusalException>(() => ProbeAsync(client: 1));

        Assert.True(await ProbeAsync(client: 2));
        Assert.Null(_budget.FindProblem());
    }

    [Fact]
    public async Task A_probe_beyond_the_shared_budget_is_skipped_and_reported()
    {
        for (int client = 1; client <= 3; client++)
            Assert.True(await ProbeAsync(client));

        Assert.False(await ProbeAsync(client: 4));
        Assert.Contains("may reuse a pack", _budget.FindProblem(), StringComparison.Ordinal);

        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.Null(_budget.FindProblem());
        Assert.True(await ProbeAsync(client: 4));
    }

    private Task<bool> ProbeAsync(int client) => _budget.TryPayAsync(IPAddress.Parse($"192.0.2.{client}"), blobs: 2000, default);
}
