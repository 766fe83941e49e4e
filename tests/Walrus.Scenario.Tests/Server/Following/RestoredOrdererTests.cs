using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Server;
using static Walrus.Scenario.Tests.Server.Following.TwoOperators;

namespace Walrus.Scenario.Tests.Server.Following;

public sealed class RestoredOrdererTests
{
    [Fact]
    public async Task A_follower_stops_after_the_orderer_is_restored_until_its_operator_confirms()
    {
        await using TwoOperators operators = await TwoOperators.StartAsync();
        BlobId kept = await operators.StoreAsync([1]);
        await operators.Founder.StopAsync();
        (string ledger, string backup) = (Path.Combine(operators.FounderData, "ledger"), $"{operators.FounderData}-backup");
        Directory.CreateDirectory(backup);
        foreach (string file in Directory.GetFiles(ledger))
            File.Copy(file, Path.Combine(backup, Path.GetFileName(file)));

        await operators.StartFounderAsync();
        BlobId lost = await operators.StoreAsync([2]);
        HostedServer follower = await operators.StartFollowerAsync(operators.GatewayUrl);
        await operators.ReachedAsync(follower);
        await operators.Founder.StopAsync();
        Directory.Delete(ledger, recursive: true);
        Directory.Move(backup, ledger);
        await operators.StartFounderAsync("--ledger-was-restored", "true");
        BlobId later = await operators.StoreAsync([3]);

        await Until(
            "the follower asks for --ledger-was-restored",
            async () => (await HealthAsync(follower)).Contains("--ledger-was-restored", StringComparison.Ordinal));
        Assert.Equal((true, false), (await KnowsAsync(follower, lost), await KnowsAsync(follower, later)));
        await follower.StopAsync();

        follower = await operators.StartFollowerAsync(operators.GatewayUrl, "--ledger-was-restored", "true");
        await operators.ReachedAsync(follower);
        Assert.Equal((false, true), (await KnowsAsync(follower, lost), await KnowsAsync(follower, later)));
        Assert.Equal([1], await new WalrusTestClient(follower.Gateway).ReadAsync(kept));
        await follower.StopAsync();
    }

    private static async Task<bool> KnowsAsync(HostedServer server, BlobId blob)
    {
        LedgerEventPage page = await new LedgerClient(server.Gateway).GetEventsAsync(0, kinds: ["BlobCertified"]);
        return page.Events.Any(item => item.Fields.GetRawText().Contains($"{blob}", StringComparison.Ordinal));
    }
}
