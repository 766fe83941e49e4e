using System.Text.Json;
using Walrus.Client.Ledger;
using Walrus.Client.LightClient;
using Walrus.Core.Bcs;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Proofs;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server;

public sealed class VerificationTests
{
    [Fact]
    public async Task A_network_can_be_verified_when_running_stopped_or_killed()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        string genesisFile = Path.Combine(data.Path, "genesis.bcs");
        string proofFile = Path.Combine(data.Path, "proof.json");
        await using (ServerProcessHandle server = await ServerProcessHandle.StartAsync(ports, data.Path, "--nodes", "4", "--shards", "7"))
        {
            string url = server.Gateway.BaseAddress!.ToString();
            await File.WriteAllBytesAsync(genesisFile, BcsFormat.ToBytes(await new LedgerClient(server.Gateway).GetGenesisAsync()));
            StoredBlob stored = await new WalrusTestClient(server.Gateway).StoreAsync(new byte[5000], epochs: 5, permanent: true);
            using HttpResponseMessage moved =
                await server.Gateway.PostAsync(new Uri("/dev/v1/clock/advance", UriKind.Relative), new StringContent("{\"epochs\":2}"));
            Assert.True(moved.IsSuccessStatusCode);

            VerifiedBlobMetadata metadata =
                new BlobEncoder(new RedStuffParameters(7)).ComputeMetadata(new MemoryBlobSource(new byte[] { 1, 2, 3 }));
            CommandRun registered = await HostedCommand.RunAsync(
                "register", "--blob-id", metadata.BlobId.ToString(), "--root-hash", metadata.Metadata.ComputeRoot().ToString(),
                "--size", "3", "--epochs", "2", "--deletable", "--json",
                "--url", url, "--wallet", Path.Combine(data.Path, "keys", "development.account.key"));
            Assert.Equal("", registered.Error);
            ObjectId blob = ObjectId.Parse(Json(registered).GetProperty("objectId").GetString()!);
            Assert.Equal(
                metadata.BlobId.ToString(),
                (await new LedgerClient(server.Gateway).GetObjectAsync(blob)).Fields.GetProperty("blobId").GetString());

            await File.WriteAllTextAsync(proofFile, await ProofAsync(server.Gateway, stored.BlobId));
            Assert.Equal(
                6,
                Json(await HostedCommand.RunAsync("verify", "proof", proofFile, "--genesis", genesisFile, "--json"))
                    .GetProperty("certifiedUntil").GetInt32());
            JsonElement audit = Json(await HostedCommand.RunAsync("verify", "ledger", url, "--genesis", genesisFile, "--json"));
            Assert.Equal((2, 2), (audit.GetProperty("epochChanges").GetInt32(), audit.GetProperty("handoversVerified").GetInt32()));
            await server.KillAsync();
        }

        CommandRun offline = await HostedCommand.RunAsync("verify", "ledger", data.Path, "--genesis", genesisFile, "--json");
        Assert.True(offline.ExitCode == 0, offline.Error);
        Assert.Equal(2, Json(offline).GetProperty("handoversVerified").GetInt32());
        Assert.True(Json(offline).GetProperty("checkpointHeight").GetInt32() > 0);

        // The handovers were saved, so a light client that knows only the genesis can reach the current committee.
        await using HostedServer again = await HostedServer.StartAsync(ports, data.Path);
        LightClient light = LightClient.FromGenesis(BcsFormat.FromBytes<Genesis>(await File.ReadAllBytesAsync(genesisFile)));
        BlobId kept =
            BlobId.Parse(JsonElement.Parse(await File.ReadAllTextAsync(proofFile)).GetProperty("blobId").GetString()!);
        Assert.Equal(new Epoch(6), (await CheckAsync(light, new LedgerClient(again.Gateway), kept)).CertifiedUntil);
        await again.StopAsync();
    }

    /// <summary>Retries the check, because nodes that have just started sign only after they have replayed the ledger.</summary>
    private static async Task<AvailabilityStatement> CheckAsync(LightClient light, LedgerClient ledger, BlobId blob)
    {
        AvailabilityStatement? statement = null;
        await Until("the nodes have signed a proof", async () =>
        {
            try
            {
                statement = await light.CheckAsync(ledger, blob);
                return true;
            }
            catch (LedgerApiException ex) when (ex.Reason == "PROOF_UNAVAILABLE")
            {
                return false;
            }
        });
        return statement!;
    }

    [Fact]
    public async Task A_journal_that_lost_signed_blocks_is_rejected()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        string copy = Path.Combine(data.Path, "backup");
        await using (HostedServer server =
            await HostedServer.StartAsync(ports, data.Path, "--slivers", "memory", "--nodes", "4", "--shards", "7"))
            await server.StopAsync();
        CopyFolder(Path.Combine(data.Path, "ledger"), copy);
        await using (HostedServer server = await HostedServer.StartAsync(ports, data.Path, "--slivers", "memory"))
        {
            StoredBlob stored = await new WalrusTestClient(server.Gateway).StoreAsync(new byte[100], epochs: 2);
            _ = await ProofAsync(server.Gateway, stored.BlobId);
            await server.StopAsync();
        }

        Directory.Delete(Path.Combine(data.Path, "ledger"), recursive: true);
        CopyFolder(copy, Path.Combine(data.Path, "ledger"));
        string output = await HostedServer.RefusalAsync(ServerProcessHandle.Arguments(ports, data.Path, "--slivers", "memory"));
        Assert.Contains(", but the checkpoints in", output, StringComparison.Ordinal);
    }

    private static async Task<string> ProofAsync(HttpClient gateway, BlobId blob) =>
        await gateway.GetStringAsync(new Uri($"/v1/ledger/proofs/blobs/{blob}", UriKind.Relative));

    private static JsonElement Json(CommandRun run)
    {
        Assert.True(run.ExitCode == 0, run.Error);
        return JsonElement.Parse(run.Out);
    }

    private static void CopyFolder(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (string file in Directory.EnumerateFiles(from))
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
    }
}
