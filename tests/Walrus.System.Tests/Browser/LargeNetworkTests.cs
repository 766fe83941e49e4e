namespace Walrus.System.Tests.Browser;

/// <summary>Tests that pages stay fast on a large network. The measurements are printed for docs/reference/dashboard.md.</summary>
[Collection(nameof(BrowserCollection)), Needs(Tool.Chromium)]
public sealed class LargeNetworkTests(Browser browser)
{
    private const double LargestViewerMb = 25;

    [Fact]
    [Suite(Suite.Dashboard)]
    public async Task With_a_million_events_every_page_renders_and_viewers_use_little_memory()
    {
        await using LargeNetwork network = await LargeNetwork.StartAsync(FreePorts.Take(), blobs: 10_000);
        double each = await MeasureViewerAsync(network, viewersPerBatch: 7);
        foreach (string path in (string[])["/", "/epochs", "/nodes", "/blobs", $"/blobs/{network.Blob}",
            "/challenges", "/ledger", "/ledger/blocks/7", "/economy"])
        {
            await using Window window = await browser.OpenAsync(network.Dashboard);
            await window.GoAsync(path);
            Timing.Report($"first paint of {path}", TimeSpan.FromMilliseconds(await window.FirstPaintAsync()), TimeSpan.FromSeconds(1));
            Assert.Empty(window.Complaints);
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"A viewer takes {each:0.0} MB.");
        // The heap belongs to the whole process, so it can shrink while viewers are added.
        Assert.True(each <= LargestViewerMb, $"A viewer takes {each:0.0} MB.");
    }

    /// <summary>
    /// Measures the megabytes that each additional viewer of the longest page uses. It returns the median of three batches, because memory
    /// that earlier tests left behind may be freed during a batch.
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
