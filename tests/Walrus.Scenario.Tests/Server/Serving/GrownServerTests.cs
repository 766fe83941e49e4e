using System.Net;
using Walrus.Client.Json;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;

namespace Walrus.Scenario.Tests.Server.Serving;

/// <summary>Tests a <c>walrus serve</c> that began on one disk, where its buckets are compact.</summary>
[LinuxOnly]
public sealed class GrownServerTests : IAsyncDisposable
{
    private readonly ServedSite _site = new(disks: 1);

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task The_outlook_offers_the_conversion_until_no_bucket_is_compact()
    {
        await GrowAsync();

        OutlookBody? offer = await FindOfferAsync();
        Assert.Equal(OutlookBody.Notice, offer?.Level);
        Assert.Contains("walrus s3 bucket set NAME --encoding balanced", offer!.Remedy, StringComparison.Ordinal);

        Dictionary<string, string> query = new() { ["encoding"] = "balanced" };
        await _site.Root.SendAsync(HttpMethod.Put, "/_walrus/encodings/photos", expected: HttpStatusCode.NoContent, query: query);
        Assert.Null(await FindOfferAsync());
    }

    [Fact]
    public async Task An_operator_who_names_the_encoding_gets_no_offer()
    {
        await GrowAsync();
        _site.Options["s3-encoding"] = "balanced";

        await _site.RestartAsync();

        Assert.Null(await FindOfferAsync());
    }

    private async Task GrowAsync()
    {
        await _site.RestartAsync();
        await _site.Root.SendAsync(HttpMethod.Put, "/photos");
        Assert.Null(await FindOfferAsync());
        _site.AddDisks(3);
        await _site.RestartAsync();
    }

    private async Task<OutlookBody?> FindOfferAsync()
    {
        await _site.Server.Gateway.WaitForAsync("the first epoch has begun", static status => status.Epoch > 0);
        await _site.Server.Services.Job("outlook").SettleAsync(CancellationToken.None);
        NetworkStatusBody status = await _site.Server.Gateway.WaitForAsync("it has an outlook", static status => status.Outlook is [_, ..]);
        return status.Outlook!.SingleOrDefault(static entry => entry.Name == "s3_encoding");
    }
}
