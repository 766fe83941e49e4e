namespace Walrus.Scenario.Tests.Gateway.Blobs.Renewing;

/// <summary>
/// Checks that funded blobs never expire, nothing is paid for twice, price spikes cost little, and a warning precedes every expiry.
/// </summary>
public sealed class RenewalSimulationTests(ITestOutputHelper output)
{
    public static TheoryData<int> MoreSeeds => [.. Enumerable.Range(4, 12)];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Funded_blobs_last_for_ten_years(int seed) => Simulate(seed);

    [Theory, MemberData(nameof(MoreSeeds)), Suite(Suite.Simulations)]
    public void Funded_blobs_last_for_ten_years_with_more_seeds(int seed) => Simulate(seed);

    private void Simulate(int seed)
    {
        IReadOnlyDictionary<string, int> seen = new RenewalSimulation(seed).Run();
        output.WriteLine(string.Join(", ", seen));
        Assert.Equal(9, seen.Count);
        Assert.All(seen, static situation => Assert.NotEqual(0, situation.Value));
    }
}
