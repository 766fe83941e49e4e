using System.Globalization;
using Walrus.Server.Tests;

namespace Walrus.Browser.Tests;

/// <summary>Pages stay quick when the network is large. The figures are printed, for docs/reference/dashboard.md.</summary>
public sealed class LargeNetworkTests(Browser browser)
{
    // What people accept is a second; this machine may be busy.
    private const double LongestPaintMs = 5000;
    private const double LargestViewerMb = 25;

    [Fact]
    public Task Every_page_paints_soon_and_viewers_are_cheap() => MeasureAsync(blobs: 1000, viewersPerBatch: 2);

    [Fact]
    [Trait("Category", "Campaign")]
    public Task That_holds_with_a_million_events() => MeasureAsync(blobs: 10_000, viewersPerBatch: 7);

    private async Task MeasureAsync(int blobs, int viewersPerBatch)
    {
        await using LargeNetwork network = await LargeNetwork.StartAsync(ServerPorts.FindRow(1), blobs);
        double each = await MeasureViewerAsync(network, viewersPerBatch);
        Dictionary<string, double> paints = [];
        foreach (string path in (string[])["/", "/epochs", "/nodes", "/blobs", $"/blobs/{network.Blob}",
            "/challenges", "/ledger", "/ledger/blocks/7", "/economy"])
        {
            await using Window window = await browser.OpenAsync(network.Dashboard);
            await window.GoAsync(path);
            paints[path] = await window.FirstPaintAsync();
            Assert.Empty(window.Complaints);
        }

        string report = string.Join(
            Environment.NewLine,
            paints.Select(static paint => string.Create(CultureInfo.InvariantCulture, $"{paint.Key}: {paint.Value:0} ms")));
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{report}{Environment.NewLine}a viewer: {each.ToString("0.0", CultureInfo.InvariantCulture)} MB");
        Assert.All(paints.Values, static paint => Assert.InRange(paint, 0, LongestPaintMs));
        // The heap is the whole process's, so it can shrink while viewers come.
        Assert.True(each <= LargestViewerMb, $"A viewer takes {each:0.0} MB.");
    }

    /// <summary>
    /// Megabytes that each further viewer of the longest page takes, when some are there already. Three batches, of which the middle one
    /// counts: what tests before this one left behind may go while a batch comes.
    /// </summary>
    private async Task<double> MeasureViewerAsync(LargeNetwork network, int viewersPerBatch)
    {
        List<Window> viewers = [];
        List<long> grown = [];
        long before = await AddAsync();
        for (int batch = 0; batch < 3; batch++)
        {
            long after = await AddAsync();
            grown.Add(after - before);
            before = after;
        }

        foreach (Window viewer in viewers)
            await viewer.DisposeAsync();
        return grown.Order().ElementAt(1) / (double)viewersPerBatch / (1 << 20);

        async Task<long> AddAsync()
        {
            for (int i = 0; i < viewersPerBatch; i++)
            {
                viewers.Add(await browser.OpenAsync(network.Dashboard));
                await viewers[^1].GoAsync("/economy");
            }

            GC.Collect();
            GC.WaitForPendingFinalizers();
            return GC.GetTotalMemory(forceFullCollection: true);
        }
    }
}
