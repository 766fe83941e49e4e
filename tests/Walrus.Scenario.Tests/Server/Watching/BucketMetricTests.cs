using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Scenario.Tests.Server.Backups;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Watching;

public sealed class BucketMetricTests
{
    [Fact]
    public Task A_nearly_full_quota_and_the_traffic_of_its_bucket_show_in_the_metrics() => OwnProcess.RunAsync(static async () =>
    {
        await using BackupNetwork network = new();
        network.Options.AddRange(["--s3-bucket-metrics", "1"]);
        await network.StartAsync();
        await network.Management.CreateBucketAsync("drafts", isPublic: false, CancellationToken.None);
        await network.Management.CreateBucketAsync("invoices", isPublic: false, CancellationToken.None);
        await network.Management.SetQuotaAsync("invoices", 1000, CancellationToken.None);
        await network.PutAsync("/invoices/first", new byte[800]);
        Assert.Equal(OutlookBody.Ok, (await MeasureAsync()).Level);

        await network.PutAsync("/invoices/second", new byte[150]);
        await network.PutAsync("/drafts/unnamed", new byte[70]);
        OutlookBody quota = await MeasureAsync();

        Assert.Equal(OutlookBody.Warning, quota.Level);
        Assert.StartsWith("95 % of", quota.State, StringComparison.Ordinal);
        Assert.DoesNotContain("invoices", quota.Describe(), StringComparison.Ordinal);
        Scrape scrape = await Scrape.TakeAsync(network.Gateway);
        Assert.Equal(("2", "950", "1000"), (Read("bucket_objects"), Read("bucket_size_bytes"), Read("bucket_quota_bytes")));
        Assert.Equal(("150", "0"), (Read("received_bytes_total"), Read("sent_bytes_total")));
        Assert.DoesNotContain(scrape.Values.Keys, static series => series.Contains("drafts", StringComparison.Ordinal));

        string Read(string metric) => scrape.Values.Single(series =>
            series.Key.StartsWith($"walrus_s3_{metric}{{", StringComparison.Ordinal)
            && series.Key.Contains("bucket=\"invoices\"", StringComparison.Ordinal)).Value;

        async Task<OutlookBody> MeasureAsync()
        {
            await network.Services.Job("s3_maintenance").SettleAsync(CancellationToken.None);
            await network.Services.Job("outlook").SettleAsync(CancellationToken.None);
            return network.Services.GetRequiredService<OutlookRegistry>().Describe().Single(static entry => entry.Kind == "quota");
        }
    });
}
