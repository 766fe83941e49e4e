using Bunit;
using Walrus.Core.Identifiers;
using Walrus.Dashboard.Parts;

namespace Walrus.Network.Tests.Dashboard.Pages;

[Collection(nameof(DashboardCollection))]
public sealed class SliverMapTests(LiveNetwork live) : PageContext(live), IClassFixture<LiveNetwork>
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task The_map_shows_the_slivers_of_every_node()
    {
        IRenderedComponent<SliverMap> map = await OpenAsync();
        Assert.Contains("10 of 10 sliver pairs are present", map.Find("p").TextContent, StringComparison.Ordinal);
        Assert.Equal(Enumerable.Repeat("1 of 1 pair", 10), map.FindAll(".holders span").Select(static item => item.TextContent));
        Assert.Equal(10, map.FindAll(".slivers .present").Count);
    }

    [Fact]
    public async Task A_stopped_node_is_shown_as_down()
    {
        await Live.Network.Nodes[6].StopAsync();
        try
        {
            IRenderedComponent<SliverMap> map = await OpenAsync();
            Assert.Equal(
                "down",
                map.FindAll(".holders li").Single(static item => item.TextContent.Contains("node-6", StringComparison.Ordinal))
                    .QuerySelector("span")!.TextContent);
            Assert.Equal("node-6", Assert.Single(map.FindAll(".slivers .away")).ParentElement!.QuerySelector("title")!.TextContent);
        }
        finally
        {
            await Live.Network.Nodes[6].StartAsync();
        }
    }

    private async Task<IRenderedComponent<SliverMap>> OpenAsync()
    {
        BlobId blob = (await Live.Network.Client.StoreAsync("where am I?"u8.ToArray(), epochs: 3)).BlobId;
        return await ShowAsync<SliverMap>(parameters => parameters.Add(static map => map.Blob, blob), until: ".slivers");
    }
}
