using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Tests that data from earlier releases stays usable for independent operators whose committee orders the ledger.</summary>
public sealed class OldCommitteeTests
{
    /// <summary>These servers are not in development mode, so a node that could not read its signing record would not vote.</summary>
    [Theory]
    [InlineData("v4")]
    [InlineData("v5")]
    [InlineData("v6")]
    [InlineData("v7")]
    [InlineData("v8")]
    [InlineData("v9")]
    [InlineData("v10")]
    public async Task The_committee_of_an_earlier_version_serves_its_blobs_and_stores_a_new_one(string version)
    {
        using OldNetwork network = await OldNetwork.UnpackAsync(version, OldNetwork.Committee);
        OldOperator[] operators = OldOperator.AllOf(network);
        Task<HostedServer>[] starts = [.. operators.Select(static each => HostedServer.StartAsync(each.Arguments, environment: null))];
        try
        {
            HostedServer[] servers = await Task.WhenAll(starts);
            await OldBlobs.AssertReadsAsync(network, servers[0].Gateway);
            LedgerInfo info = await new LedgerClient(servers[0].Gateway).GetInfoAsync();
            Assert.Equal(version != "v4", info.Fees is not null);
            await AssertDecidesAsync(network, servers[1], servers[2]);
            await Task.WhenAll(servers.Select(static server => server.StopAsync()));
        }
        finally
        {
            foreach (Task<HostedServer> start in starts.Where(static start => start.IsCompletedSuccessfully))
                await (await start).DisposeAsync();
        }

        CommandRun verified = await HostedCommand.RunAsync("verify", "ledger", operators[1].Data);
        Assert.True(verified.ExitCode == 0, verified.Error);
    }

    private static async Task AssertDecidesAsync(OldNetwork network, HostedServer writer, HostedServer reader)
    {
        ulong before = await HeightAsync(writer);
        await OldBlobs.KeepAsync(network, writer.Gateway, [.. "stored by a later version"u8]);
        ulong after = await HeightAsync(writer);
        await Until("the reader has caught up", async () => await HeightAsync(reader) >= after);
        await OldBlobs.AssertReadsAsync(network, reader.Gateway);

        string json = await writer.Gateway.GetStringAsync(new Uri("/v1/ledger/consensus", UriKind.Relative));
        ConsensusBody consensus = ApiJson.Read<ConsensusBody>(JsonElement.Parse(json));
        Assert.Equal(["alice", "bob", "carol", "dave"], consensus.Members.Select(static member => member.Name).Order());
        Assert.Contains(consensus.RecentBlocks, block => block.Height > before && block.Voters.Length >= 3);
        Assert.Empty(consensus.DoubleVotes);
    }

    private static async Task<ulong> HeightAsync(HostedServer server) => (await new LedgerClient(server.Gateway).GetInfoAsync()).HeadHeight;
}
