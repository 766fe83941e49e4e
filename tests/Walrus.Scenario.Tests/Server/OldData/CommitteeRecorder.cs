using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Records a network of four independent operators whose committee orders the ledger.</summary>
internal sealed class CommitteeRecorder(ReleasedPrograms release, string output)
{
    public async Task RunAsync()
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Committee);
        OldOperator[] operators = OldOperator.AllOf(network);
        await FoundAsync(network, operators);

        // The nodes vote to advance the clock only in development mode, and that is needed for epochs to pass.
        Task<ServerProcessHandle>[] starts =
            [.. operators.Select(each => release.StartAsync([.. each.Arguments, "--dev", "true"], each.GatewayPort))];
        try
        {
            ServerProcessHandle[] servers = await Task.WhenAll(starts);
            using Ed25519Account owner = new KeyRing(operators[1].Keys, seed: null).Account("gateway");
            await OldBlobs.FillAsync(network, servers[0].Gateway, owner);
            int[] exitCodes = await Task.WhenAll(servers.Select(static server => server.TerminateAsync()));
            Assert.Equal([0, 0, 0, 0], exitCodes);
        }
        finally
        {
            foreach (Task<ServerProcessHandle> start in starts.Where(static start => start.IsCompletedSuccessfully))
                await (await start).DisposeAsync();
        }

        await network.PackAsync(output);
    }

    private async Task FoundAsync(OldNetwork network, OldOperator[] operators)
    {
        foreach (OldOperator each in operators)
        {
            await release.RunAsync(
                "operator", "init", "--keys", each.Keys, "--name", each.Name, "--url", each.NodeUrl, "--capacity", "1GB",
                "--out", each.PublicFile);
        }

        await release.RunAsync(
        [
            "genesis", "--ordering", "committee", "--out", network.GenesisFile, "--n-shards", "12", "--epoch", OldNetwork.Epoch,
            .. operators.SelectMany(static each => new[] { "--operator", each.PublicFile }),
        ]);
    }
}
