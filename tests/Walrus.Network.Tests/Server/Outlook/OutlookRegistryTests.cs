using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Json;
using Walrus.Hosting.Outlook;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Network.Tests.Server.Outlook;

public sealed class OutlookRegistryTests
{
    private static readonly OutlookBody Redundancy = new(OutlookBody.Redundancy, "shards", "Redundancy", OutlookBody.Ok, "");

    [Theory]
    [InlineData(29, true, "ok", false)]
    [InlineData(28, true, "warning", true)]
    [InlineData(7, true, "critical", true)]
    [InlineData(1, false, "notice", false)]
    public void Only_operator_entries_due_within_four_weeks_affect_health(int days, bool isForOperator, string level, bool degrades)
    {
        FakeTimeProvider time = new();
        using ServiceProvider services = new ServiceCollection().AddMetrics().BuildServiceProvider();
        IMeterFactory meters = services.GetRequiredService<IMeterFactory>();
        HealthRegistry health = new(time, meters, NullLogger<HealthRegistry>.Instance);
        OutlookRegistry registry = new(new NetworkClock(time), health, meters);
        OutlookEntry entry = new(OutlookKind.Account, "s3", "S3's account", "1 WAL left.");

        registry.Publish([entry with { RunsOut = time.GetUtcNow().AddDays(days), IsForOperator = isForOperator }]);
        Assert.Empty(health.Check());
        time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(level, Assert.Single(registry.Describe()).Level);
        Assert.Equal(degrades ? "running_out" : null, health.Check().SingleOrDefault()?.Problem.Name);
    }

    [Fact]
    public void A_cluster_lists_each_disk_and_shared_resource_once_with_the_most_urgent_first()
    {
        OutlookBody disk = new("disk", "data", "Disk", "ok", "");
        OutlookBody capacity = new("capacity", "network", "Capacity", "notice", "", SecondsLeft: 10);
        OutlookBody expired = new("site", "old", "Site", "notice", "", SecondsLeft: 0);
        ProcessStatusBody old = new("old", Answers: true, [], IsOrderer: false, 0, [], []);
        ProcessStatusBody[] processes =
        [
            old with { Name = "a", Outlook = [disk, capacity, expired] },
            old with { Name = "b", Outlook = [disk with { Level = "critical", SecondsLeft = 5 }, capacity with { Level = "critical" }] },
        ];

        OutlookBody[] all = ClusterOutlook.Combine(processes, Redundancy);

        Assert.Equal(["Disk on b", "Capacity", "Site", "Redundancy", "Disk on a"], all.Select(static entry => entry.Title));
        Assert.Equal("critical", all[1].Level);
    }

    [Theory, InlineData("s3", false), InlineData("node", true)]
    public void An_unresponsive_process_is_reported_as_a_risk_unless_another_process_has_its_role(string otherRole, bool isRisk)
    {
        ProcessStatusBody silent = new("a", Answers: false, ["s3"], IsOrderer: false, 0, [], []);
        ProcessStatusBody other =
            silent with { Name = "b", Answers = true, Roles = [otherRole], Outlook = [new("disk", "", "", "ok", "")] };

        OutlookBody[] all = ClusterOutlook.Combine([silent, other], Redundancy);

        Assert.Equal(isRisk, all.Single(static entry => entry.Name == "a").MayHideRisk());
    }

    [Fact, LinuxOnly]
    public void Folders_are_grouped_by_disk_after_resolving_symbolic_links()
    {
        using TemporaryFolder data = new();
        const string mounted = "/proc";
        string beside = Directory.CreateDirectory(Path.Combine(data.Path, "disk")).FullName;
        string link = Directory.CreateSymbolicLink(Path.Combine(beside, "link"), mounted).FullName;
        DiskUser[] users = [new("a", data.Path), new("b", Path.Combine(link, "later")), new("c", beside), new("d", mounted)];

        DiskUser[][] disks = DiskOutlook.GroupByDisk(users);

        Assert.Equal(["ac", "bd"], disks.Select(static disk => string.Concat(disk.Select(static user => user.Name))));
    }
}
