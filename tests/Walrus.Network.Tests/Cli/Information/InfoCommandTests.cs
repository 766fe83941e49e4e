using System.Text.Json;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Information;

public sealed class InfoCommandTests(LiveNetwork network)
{
    [Fact]
    public async Task All_sections_have_the_official_fields()
    {
        JsonElement all = (await network.RunAsync("info", "all", "--json")).Json();
        Assert.Equal(["epochInfo", "storageInfo", "sizeInfo", "priceInfo", "committeeInfo", "bftInfo"], NamesOf(all));
        Assert.Equal(["currentEpoch", "startOfCurrentEpoch", "epochDuration", "maxEpochsAhead"], NamesOf(all.GetProperty("epochInfo")));
        Assert.Equal(3600, all.GetProperty("epochInfo").GetProperty("epochDuration").GetProperty("secs").GetInt32());
        Assert.Equal(
            (7, 4),
            (all.GetProperty("storageInfo").GetProperty("nShards").GetInt32(),
                all.GetProperty("storageInfo").GetProperty("nNodes").GetInt32()));
        Assert.Equal(["storageUnitSize", "maxBlobSize", "maxBlobSizeInQuilt"], NamesOf(all.GetProperty("sizeInfo")));
        Assert.Equal(
            ["storagePricePerUnitSize", "writePricePerUnitSize", "encodingDependentPriceInfo"], NamesOf(all.GetProperty("priceInfo")));
        Assert.Equal(4, all.GetProperty("committeeInfo").GetProperty("storageNodes").GetArrayLength());
        Assert.Equal(
            (2, 5),
            (all.GetProperty("bftInfo").GetProperty("maxFaultyShards").GetInt32(),
                all.GetProperty("bftInfo").GetProperty("quorumThreshold").GetInt32()));
    }

    [Fact]
    public async Task A_single_section_is_printed_without_a_wrapper_object()
    {
        Assert.Equal(["nShards", "nNodes"], NamesOf((await network.RunAsync("info", "storage", "--json")).Json()));
        Assert.Equal("WAL", (await network.RunAsync("info", "coin", "--json")).Json().GetProperty("coinType").GetString());
        CliRun.Of("info", "nonsense")
            .AssertFails(2, "Invalid value 'nonsense' for SECTION: expected all, epoch, storage, size, price, committee, bft, coin.");
    }

    [Fact]
    public async Task Text_output_uses_readable_labels_and_units()
    {
        CliRun usual = await network.RunAsync("info");
        usual.AssertDone();
        Assert.Contains("duration          1 h", usual.Out, StringComparison.Ordinal);
        Assert.Contains("FROST per MiB", usual.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("COMMITTEE", usual.Out, StringComparison.Ordinal);
        Assert.Contains("node-0", (await network.RunAsync("info", "all")).Out, StringComparison.Ordinal);
    }

    private static IEnumerable<string> NamesOf(JsonElement json) => json.EnumerateObject().Select(static field => field.Name);
}
