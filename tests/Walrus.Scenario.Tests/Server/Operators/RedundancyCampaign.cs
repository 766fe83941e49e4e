using System.Net;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Scenario.Tests.Server.Operators;

/// <summary>
/// Tests seven equal operators, of which two may fail. For each state of one operator, the test makes as many other operators fail as the
/// status says the network tolerates.
/// </summary>
[Suite(Suite.Operators)]
public sealed class RedundancyCampaign(ITestOutputHelper output) : IAsyncLifetime
{
    private readonly HostedOperators _network = new();
    private readonly Dictionary<BlobId, byte[]> _stored = [];

    private HostedOperator Witness => _network.All[0];

    private HostedOperator Victim => _network.All[^1];

    public async ValueTask InitializeAsync() => await _network.FoundAsync(operators: 7, epoch: "24h");

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task The_network_tolerates_as_many_failures_as_the_status_reports()
    {
        await StoreAsync();
        await CheckAsync("up", writes: 2);

        Victim.IsCutOff = true;
        await CheckAsync("down", writes: 1);
        Victim.IsCutOff = false;

        Victim.IsJournalFull = true;
        await StoreAsync();
        await CheckAsync("ledger stalled", writes: 1);
        await Until("every other operator names it", async () => (await Task.WhenAll(_network.All[..^1].Select(
            static each => each.GetAsync("/health")))).All(health => health.Body.Contains($"failed: {Victim.Name} (")));
        Victim.IsJournalFull = false;

        await Victim.WipeAsync();
        await CheckAsync("down", writes: 1);
        Victim.GetsNoBlocks = true;
        await Victim.StartAsync();
        await CheckAsync("catching up", writes: 1);

        // The operator votes again a minute after it starts, so one more failure may not stop the ledger.
        Victim.GetsNoBlocks = false;
        await Victim.WipeAsync();
        await Victim.StartAsync();
        await CheckAsync("up (not voting)", writes: 1, isLasting: false);
        await CheckAsync("up", writes: 2);
    }

    private async Task CheckAsync(string state, int writes, bool isLasting = true)
    {
        NetworkStatusBody status = await WaitForAsync(state);
        output.WriteLine($"{status.Nodes[^1].DescribeState()}: {status.Status}. {status.Tolerance.Describe()}");
        Assert.Equal(writes, status.Tolerance.Writes);
        Assert.True(state == "up" || status.Status == NetworkStatusBody.Degraded, status.Status);

        // The worst case is that the healthiest operators fail.
        HostedOperator[] others = [.. _network.All[1..^1].OrderBy(each => status.Nodes.Single(node => node.Name == each.Name).Repairs)];
        KeyValuePair<BlobId, byte[]>[] blobs = [.. _stored];
        CutOff(others[..writes]);
        await StoreAsync();
        if (isLasting)
            await AssertHaltAsync(others[writes]);
        CutOff(others[..status.Tolerance.Reads]);
        foreach ((BlobId blob, byte[] bytes) in blobs)
            Assert.Equal(bytes, await Witness.ReadAsync(blob));

        CutOff([]);
        await Until("the ledger runs again", () => Witness.Ledger is { Contact.Halt: null, Trouble: null });
    }

    private async Task AssertHaltAsync(HostedOperator oneTooMany)
    {
        oneTooMany.IsCutOff = true;
        Assert.Equal(-1, (await Witness.GetStatusAsync()).Tolerance.Writes);
        WalrusRequestException refusal = await Assert.ThrowsAsync<WalrusRequestException>(Witness.StoreAsync);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, refusal.Code);
        Assert.Contains($"{oneTooMany.Name} does not respond", refusal.Body, StringComparison.Ordinal);
    }

    /// <summary>Waits until the victim is in the given state and all other nodes are up.</summary>
    private async Task<NetworkStatusBody> WaitForAsync(string state)
    {
        NetworkStatusBody status = null!;
        await Until(
            $"the status shows {state}",
            async () => (status = await Witness.GetStatusAsync()).Nodes is [.. var others, var victim]
                && others.All(static node => node.DescribeState() == "up")
                && (state == "up" ? victim.DescribeState() == state : victim.DescribeState().Contains(state, StringComparison.Ordinal)),
            () => string.Join(", ", status.Nodes.Select(static node => node.DescribeState())), TimeSpan.FromMinutes(4));
        return status;
    }

    private void CutOff(HostedOperator[] failing)
    {
        foreach (HostedOperator each in _network.All[1..^1])
            each.IsCutOff = failing.Contains(each);
    }

    private async Task StoreAsync()
    {
        (BlobId blob, byte[] bytes) = await Witness.StoreAsync();
        _stored.Add(blob, bytes);
    }
}
