using AngleSharp.Dom;
using Bunit;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.S3;
using Walrus.Dashboard;
using Walrus.Dashboard.Buckets;
using Walrus.Network.Support.S3;
using Walrus.Network.Tests.Dashboard.Pages;
using Walrus.Testing;

namespace Walrus.Network.Tests.Dashboard.Buckets;

[Collection(nameof(DashboardCollection))]
public sealed class AccessKeyListTests(LiveNetwork live) : PageContext(live)
{
    [Fact, Scenario]
    public async Task The_form_creates_a_key_with_every_property_and_a_declared_key_cannot_be_deleted()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(
            new() { Nodes = 4, Shards = 10, S3Settings = new() { Keys = [new("backup", "backup-id", "backup-secret")] } });
        Services.AddSingleton(new DashboardOptions(GatewayPort: null) { S3 = new((await network.ListenAsync()).S3) });
        S3Session session = Services.GetRequiredService<S3Session>();
        await session.SignInAsync(network.S3.AccessKey, network.S3.SecretKey, CancellationToken.None);
        IRenderedComponent<AccessKeyList> list = await ShowAsync<AccessKeyList>(until: "tbody tr");
        Assert.Contains("declared", list.FindAll("tbody tr")[1].TextContent, StringComparison.Ordinal);
        Assert.Empty(list.FindAll(".delete"));

        string policy = Keys.Policy(Keys.Statement("Allow", "*", "*"), """{"Effect": "Allow", "Action": "admin:*"}""");
        (string Label, string Value)[] fields =
        [
            ("Label", "<b>gallery</b>"), ("Limit", "photos, backups"), ("Expires", "7"), ("Id", "gallery-id"), ("Secret", "gallery-secret"),
            ("Policy", policy),
        ];
        foreach ((string label, string value) in fields)
            await list.InvokeAsync(() => FindField(list, label).Change(value));
        await list.Find("form").SubmitAsync();

        S3KeyBody key = (await session.Client.ListKeysAsync(CancellationToken.None))[^1];
        Assert.Equal(("gallery-id", policy), (key.AccessKey, key.Policy));
        Assert.Equal(7, (key.Expires!.Value - key.Created!.Value).TotalDays, tolerance: 0.01);
        Assert.Matches("(?s)<b>gallery</b>.*photos, backups, within its policy", list.FindAll("tbody tr")[^1].TextContent);
        Assert.Matches("(?s)=gallery-secret.*grants nothing with admin", list.Find("[role=status]:has(.secret)").TextContent);
    }

    private static IElement FindField(IRenderedComponent<AccessKeyList> list, string label) =>
        list.FindAll("label").Single(found => found.TextContent.TrimStart().StartsWith(label, StringComparison.Ordinal)).FirstElementChild!;
}
