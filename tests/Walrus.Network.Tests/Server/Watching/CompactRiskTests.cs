using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Health;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Outlook;

namespace Walrus.Network.Tests.Server.Watching;

public sealed class CompactRiskTests
{
    [Theory]
    [InlineData(1, 1, 1, null)]
    [InlineData(3, 3, 3, "n0 holds 101 of 301")]
    [InlineData(4, 1, 1, null)]
    [InlineData(4, 2, 1, "The disk of n0, n2 holds 151 of 301")]
    [InlineData(10, 3, 1, "The disk of n0, n3, n6, n9 holds 121 of 301")]
    [InlineData(10, 4, 1, null)]
    [InlineData(4, 4, 2, "The host of n0, n2 holds 151 of 301")]
    [InlineData(4, 4, 4, null)]
    public void A_layout_is_a_risk_if_only_full_blobs_survive_one_failure(int nodes, int disks, int hosts, string? unit)
    {
        IEnumerable<int> all = Enumerable.Range(0, nodes);
        string? risk = Margin.FindRisk(
            EncodingType.Compact,
            [.. all.Select(node => ($"n{node}", 300 / nodes + (node == 0 ? 1 : 0)))],
            [.. all.Select(node => new NodeDeviceBody($"n{node}", $"{node % disks}", $"{node % hosts}"))]);
        Assert.Equal(unit is null ? null : $"{unit} shards, so compact blobs would not survive its loss.", risk);
    }

    [Fact]
    public void Health_warns_against_a_rollout_once_no_further_node_may_stop()
    {
        Assert.Null(Explain(down: 2));
        Assert.Contains("Stopping another node", Explain(down: 3), StringComparison.Ordinal);
        Assert.Contains("Some may be unreadable", Explain(down: 4), StringComparison.Ordinal);

        static string? Explain(int down) => ColumnProblems.Explain(new Margin(
            [.. Enumerable.Range(0, 10).Select(node => new MemberState($"n{node}", 10, Responds: node >= down))],
            Shards: 100, EncodingType.Compact, DiskLayout.Unknown));
    }

    [Fact]
    public void The_forecast_counts_full_blobs_while_a_node_is_down_but_does_not_count_them_twice()
    {
        FallbackForecast forecast = new();
        Assert.Equal(100, forecast.Correct("disk", measured: 100, new(Full: new(1, 0), Compact: new(1, 5))));
        forecast.FallingBack = [EncodingType.Compact];
        Assert.Equal(150, forecast.Correct("disk", measured: 100, new(Full: new(1, 5), Compact: new(1, 5))));
        Assert.Equal(300, forecast.Correct("disk", measured: 100, new(Full: new(1, 0), Compact: new(1, 5))));
        Assert.Equal(310, forecast.Correct("disk", measured: 310, new(Full: new(1, 0), Compact: new(1, 5))));
    }
}
