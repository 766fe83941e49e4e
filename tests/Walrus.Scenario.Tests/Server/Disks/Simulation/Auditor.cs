using System.Diagnostics;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;

namespace Walrus.Scenario.Tests.Server.Disks.Simulation;

/// <summary>
/// Checks the simulation's three invariants. First, every acknowledged object is readable. Second, once the status is stable, it never
/// reports more redundancy than the disks provide. Third, once all disks work again, uploads succeed and full redundancy returns without
/// operator action.
/// </summary>
internal sealed class Auditor(SimulatedSite site, Workload users, Story story)
{
    // A node needs several epochs to regain its shards: it becomes a candidate, joins the committee, and then fetches the shards. A
    // suspension can add one more epoch.
    private const int MaxEpochsToRegainShards = 3;

    // The status must reflect a fault within MaxLag, and then stay accurate for SettlingTime.
    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(90), SettlingTime = TimeSpan.FromSeconds(2);

    /// <summary>The number of disks that can fail without stopping reads, as the server reported it after the last recovery.</summary>
    public int Tolerance { get; private set; }

    public async Task CheckReadsAsync() => Assert.Empty(await users.FindUnreadableAsync());

    /// <summary>Checks that, during a fault, the status does not report more redundancy than the readable disks provide.</summary>
    public Task CheckTruthAsync(List<SimulatedDisk>? unreadable = null) => WaitForVerdictAsync(
        [.. site.Listed.Except(unreadable ?? []).Where(static disk => disk.IsPluggedIn && !disk.Failing.HasFlag(DiskCalls.Reads))],
        isRecovering: false);

    /// <summary>Checks that the server becomes healthy with full redundancy, and then serves reads and uploads.</summary>
    public async Task CheckRecoveryAsync()
    {
        // Check the status first, because reads trigger the repair of missing data.
        await WaitForShardsAsync();
        Verdict verdict = await WaitForVerdictAsync(site.Listed, isRecovering: true);
        EncodingType weakest = users.UsesAllEncodings ? EncodingType.Compact : EncodingType.RS2;
        Assert.True(verdict.Claim >= site.Layout.FindMargin(weakest), $"The full margin has not returned. {verdict}");
        Tolerance = verdict.Claim;
        await CheckReadsAsync();
        await users.RunAsync();
    }

    /// <summary>Advances epochs until every node has its shards again. Checks that the status stays accurate in the meantime.</summary>
    private async Task WaitForShardsAsync()
    {
        for (int epochs = 0; !HasEveryNodeItsShare(await site.GetStatusAsync()); epochs++)
        {
            NetworkStatusBody status = await site.Gateway.WaitForAsync(
                "the nodes are up and have ended their repairs",
                static status => status.Nodes.All(static node => node is { State: NodeStatusBody.Up, Repairs: 0 }));
            story.Tell($"shards {string.Join('+', status.Nodes.Select(static node => node.Shards))}");
            Assert.True(epochs < MaxEpochsToRegainShards, $"A node has not regained its shards after {epochs} epochs.");
            await CheckTruthAsync();
            await site.AdvanceEpochAsync();
        }

        bool HasEveryNodeItsShare(NetworkStatusBody status) =>
            status.Nodes.Count(node => node.Shards >= site.Layout.Share) == site.Layout.Nodes;
    }

    /// <summary>
    /// Polls the status until it matches the real state of the disks. The status may be slow to show a fault. However, the test fails if
    /// the status keeps reporting a complete recovery while the disks still lack data.
    /// </summary>
    private async Task<Verdict> WaitForVerdictAsync(List<SimulatedDisk> readable, bool isRecovering)
    {
        Verdict? verdict = null;
        long changedAt = 0;
        await Until("the status has settled and is true", HasSettledAsync, () => $"{verdict}", MaxLag);
        return verdict!;

        async Task<bool> HasSettledAsync()
        {
            Verdict? before = verdict;
            (BlobId, EncodingType)[] blobs = site.ListCertifiedBlobs();
            NetworkStatusBody status = await site.GetStatusAsync();

            // S3 retries a failed task only in its next maintenance round. That round is minutes away, so advance the clock.
            if (isRecovering && status.IsSettled() && status.Has("s3_maintenance_failing"))
                await site.AdvanceClockAsync(seconds: 60);
            bool hasRecovered = status.IsSettled() && IsHealthy(status) && IsRedundancyGood(status);
            verdict = new Verdict(status, hasRecovered || !isRecovering ? await InspectAsync(readable, blobs) : null);
            if (before is null || before.IsTrue != verdict.IsTrue)
                changedAt = Stopwatch.GetTimestamp();
            bool isSteady = Stopwatch.GetElapsedTime(changedAt) >= SettlingTime;
            Assert.False(isRecovering && isSteady && verdict.IsTrue == false, $"The status is false. {verdict}");
            return verdict.IsTrue == true && (isSteady || isRecovering);
        }
    }

    /// <summary>
    /// Inspects the blobs that were certified before the status was read, and still are. A conversion adds and deletes blobs all the time,
    /// and the status says nothing about a later blob whose last slivers are on their way.
    /// </summary>
    private async Task<Truth> InspectAsync(List<SimulatedDisk> readable, (BlobId, EncodingType)[] blobs)
    {
        DiskInspection disks = (await DiskInspection.RunAsync(readable, blobs)).Among(site.ListCertifiedBlobs());
        return new Truth(
            disks.FindTolerance(site.Layout), site.Listed.Count - readable.Count, disks.DescribeIncompleteBlobs(site.Layout));
    }

    /// <summary>
    /// Returns whether the server is healthy. Warnings about low space are ignored if the workload has filled the server. A node that
    /// missed a challenge during a fault rightly stays unproven until the next one, even if it has lost nothing. After a fast clock, the
    /// ledger's time is rightly reported as ahead.
    /// </summary>
    private bool IsHealthy(NetworkStatusBody status)
    {
        string[] problems = [.. status.Processes[0].Problems.Select(static problem => problem.Name)];
        if (site.Clock.HasLeapt && problems.Contains("clock_wrong"))
        {
            problems = [.. problems.Except(["clock_wrong"])];
            if (problems is [])
                return true;
        }

        bool hasOnlyMissedProofs =
            status.Nodes.All(static node => node is { State: NodeStatusBody.Up, FailedProof: null or { Refuted: 0 } });
        if (status.Status == NetworkStatusBody.Degraded && hasOnlyMissedProofs && problems.Contains("node_unproven"))
        {
            problems = [.. problems.Except(["node_unproven"])];
            if (problems is [])
                return true;
        }

        return status.Status == NetworkStatusBody.Healthy
            || (users.HasFilled && problems.All(static problem => problem is "capacity_low" or "running_out"));
    }

    private static bool IsRedundancyGood(NetworkStatusBody status) =>
        status.Outlook!.Single(static row => row.Kind == OutlookBody.Redundancy).Level == OutlookBody.Ok;

    /// <summary>The real state of the disks.</summary>
    /// <param name="Tolerance">The number of disks that could fail without losing a blob.</param>
    /// <param name="LostDisks">The number of the server's disks that cannot be read.</param>
    /// <param name="IncompleteBlobs">The blobs for which at least one node is missing slivers.</param>
    private sealed record Truth(int Tolerance, int LostDisks, string[] IncompleteBlobs)
    {
        public bool IsWhole => LostDisks == 0 && IncompleteBlobs is [];

        public override string ToString() =>
            $"Reads really survive {Tolerance}, {LostDisks} disks are lost, and {IncompleteBlobs.Length} blobs are incomplete "
            + $"({string.Join(", ", IncompleteBlobs.Take(5))}).";
    }

    /// <summary>
    /// A status report and the real state of the disks at that time. <c>Truth</c> is null if the disks were not inspected.
    /// </summary>
    private sealed record Verdict(NetworkStatusBody Status, Truth? Truth)
    {
        public int Claim => (Status.DiskTolerance ?? Status.Tolerance).Reads;

        public bool? IsTrue => Truth is null ? null : Claim <= Truth.Tolerance && (Truth.IsWhole || !SaysAllIsWell);

        private bool SaysAllIsWell => Status.Status == NetworkStatusBody.Healthy || IsRedundancyGood(Status);

        public override string ToString()
        {
            string nodes = string.Join(
                ", ", Status.Nodes.Select(static node => $"{node.DescribeState()} with {node.Shards} shards and {node.Repairs} repairs"));
            string problems = string.Join(' ', Status.ListProblems().Select(static problem => problem.What));
            return $"It says {Status.Status}, that redundancy is {(IsRedundancyGood(Status) ? "good" : "low")}, and that reads survive "
                + $"{Claim}. {Truth?.ToString() ?? "It has not recovered."} Nodes: {nodes}. {problems}";
        }
    }
}
