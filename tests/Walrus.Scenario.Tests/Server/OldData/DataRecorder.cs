using System.Net;
using Walrus.Client.Payments;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Storage.Journals;
using Walrus.Support.Servers;

namespace Walrus.Scenario.Tests.Server.OldData;

/// <summary>Records the archives in <c>tests/data</c> with a release, so that later releases can be tested on them.</summary>
/// <param name="output">The folder for the archives.</param>
internal sealed class DataRecorder(ReleasedPrograms release, string output)
{
    /// <summary>The first command-line argument, which selects the recorder.</summary>
    public const string Verb = "record";

    private const ulong ReadPrice = 1000;
    private const int SmallSegment = 8 << 10;
    // At this point, the storage challenge has ended but the next epoch has not started.
    private const long AfterChallenge = 730 * 24 * 3600 * 97L / 100;
    private const string ChallengePath = "/v1/challenges/3";
    private const int SentBytes = 200_000;

    public static async Task<int> RunAsync(string commit, string output)
    {
        await new DataRecorder(await ReleasedPrograms.BuildAsync(commit), Directory.CreateDirectory(output).FullName).RecordAllAsync();
        return 0;
    }

    private async Task RecordAllAsync()
    {
        await OldSegmentTests.RecordAsync(release, output);
        await OldHolderTests.RecordAsync(release, output);
        await OldServeTests.RecordAsync(release, output);
        await OldCommitLogTests.RecordAsync(release, output);
        await OldClusterTests.RecordAsync(release, output);
        await OldSiteTests.RecordAsync(release, output);
        await OldKeeperTests.RecordAsync(release, output);
        await OldDiskTests.RecordAsync(release, output);
        await OldHoldTests.RecordAsync(release, output);
        await OldMoveTests.RecordAsync(release, output);
        await RecordStoppedAsync();
        await RecordKilledAsync();
        await RecordPostgresAsync();
        await RecordAzureAsync();
        await new BucketRecorder(release, output).RunAsync();
        await new CommitteeRecorder(release, output).RunAsync();
    }

    private async Task RecordStoppedAsync()
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Stopped);
        await using (ServerProcessHandle process = await release.StartAsync(network, OldNetwork.Founding))
        {
            await OldBlobs.FillAsync(network, process.Gateway);
            await HoldChallengeAsync(process);
            await BeginUploadAsync(network, process);
            Assert.Equal(0, await process.TerminateAsync());
        }

        await network.PackAsync(output);
        await RecordFilesAsync(network);
    }

    private async Task RecordKilledAsync()
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Killed);
        await using (ServerProcessHandle process = await release.StartAsync(network, OldNetwork.Founding))
        {
            await OldBlobs.FillAsync(network, process.Gateway);
            await DevelopmentControls.SetReadPriceAsync(process.Gateway, network.OpenKeys(), ReadPrice);
            using Ed25519Account reader = network.OpenKeys().Account(NetworkFounder.DevelopmentAccount);
            BlobId blob = BlobId.Parse(Path.GetFileName(Directory.EnumerateFiles(network.Stored).First()));
            await new ReadPayer(process.Gateway, reader, new ReadPaymentOptions { Limit = 1_000_000 }).ReadAsync(blob, Stream.Null);
            await process.KillAsync();
        }

        Assert.NotEmpty(Directory.EnumerateFiles(Path.Combine(network.Data, "vouchers")));
        await network.PackAsync(output);
    }

    private async Task RecordPostgresAsync()
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Postgres);
        await using PostgresServer postgres = new();
        string[] urls =
            [.. Enumerable.Range(network.NodePort, 4).SelectMany(static port => new[] { "--node-url", $"http://127.0.0.1:{port}" })];
        await release.RunAsync(
            [
                "genesis", "--out", network.GenesisFile, "--keys", network.Keys, "--n-shards", "10",
                "--epoch", OldNetwork.Epoch, "--capacity", "1GB", "--development", .. urls,
            ]);
        Dictionary<string, string> environment = new() { ["ConnectionStrings__walrusdb"] = await postgres.GetConnectionStringAsync() };
        await using (ServerProcessHandle process =
            await release.StartAsync(network, ["--genesis", network.GenesisFile, "--journal", "postgres"], environment))
        {
            await OldBlobs.FillAsync(network, process.Gateway);
            Assert.Equal(0, await process.TerminateAsync());
        }

        await File.WriteAllTextAsync(network.Dump, await postgres.DumpAsync("walrus_ledger"));
        await network.PackAsync(output);
    }

    private async Task RecordAzureAsync()
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Azure);
        await using AzuriteServer azure = new();
        string connection = await azure.GetConnectionStringAsync();
        Dictionary<string, string> environment = new() { ["ConnectionStrings__blobs"] = connection };
        await using (ServerProcessHandle process =
            await release.StartAsync(network, [.. OldNetwork.Founding, "--journal", "azure", "--slivers", "azure"], environment))
        {
            await OldBlobs.FillAsync(network, process.Gateway);
            Assert.Equal(0, await process.TerminateAsync());
        }

        await CloudCopy.SaveAsync(connection, network.Cloud);
        await network.PackAsync(output);
    }

    /// <summary>Runs this epoch's storage challenge, and waits for its transcript.</summary>
    private static async Task HoldChallengeAsync(ServerProcessHandle process)
    {
        using StringContent body = new($$"""{"seconds":{{AfterChallenge}}}""");
        using HttpResponseMessage moved = await process.Gateway.PostAsync(new Uri("/dev/v1/clock/advance", UriKind.Relative), body);
        Assert.True(moved.IsSuccessStatusCode, await moved.Content.ReadAsStringAsync());
        await GetAsync(process, ChallengePath, HttpStatusCode.NotFound);
    }

    /// <summary>Starts an upload and leaves it unfinished.</summary>
    private static async Task BeginUploadAsync(OldNetwork network, ServerProcessHandle process)
    {
        byte[] bytes = OldBlobs.Repeated(7, 2 * SentBytes);
        using HttpRequestMessage begin = new(HttpMethod.Put, $"/v1/blobs?epochs={OldBlobs.Epochs}")
        {
            Content = new ByteArrayContent(bytes, 0, SentBytes),
            Headers = { { "Upload-Complete", "?0" } },
        };
        using HttpResponseMessage begun = await process.Gateway.SendAsync(begin);
        await File.WriteAllTextAsync(network.UploadPlace, begun.Headers.Location!.ToString());
        await File.WriteAllBytesAsync(network.UploadBody, bytes);
    }

    /// <summary>
    /// Records the files that users keep outside a network, and a journal with several segments, which would need 64 MiB with the server's
    /// settings.
    /// </summary>
    private async Task RecordFilesAsync(OldNetwork source)
    {
        using OldNetwork files = OldNetwork.Create(OldNetwork.Files);
        await using (LocalLedgerJournal from = new(Path.Combine(source.Data, "ledger")))
        await using (LocalLedgerJournal to =
            new(Path.Combine(files.Data, "ledger"), new LocalJournalOptions { SegmentBytes = SmallSegment }))
        {
            long head = await to.AcquireWriterAsync();
            await foreach (JournalRecord record in from.ReadAsync(0))
                head = await to.AppendAsync(head, [record.Bytes]);
        }

        await using ServerProcessHandle process = await release.StartAsync(source, []);
        string blob = Path.GetFileName(Directory.EnumerateFiles(source.Stored).First());
        await KeepAsync($"/v1/ledger/proofs/blobs/{blob}", "proof.json");
        await KeepAsync("/v1/ledger/genesis", "genesis.json");
        await KeepAsync(ChallengePath, "challenge.json");
        File.Copy(Path.Combine(source.Stored, blob), Path.Combine(files.Stored, blob));
        await release.RunAsync(
            "encode", Path.Combine(files.Stored, blob), "--n-shards", "10", "--out", Path.Combine(files.Root, "encoded"));
        await files.PackAsync(output);

        // The committee signs its first checkpoint shortly after the server is ready. No proof is available before that.
        async Task KeepAsync(string path, string name) =>
            await File.WriteAllBytesAsync(Path.Combine(files.Root, name), await GetAsync(process, path, HttpStatusCode.ServiceUnavailable));
    }

    /// <summary>Polls until the response has a status other than <paramref name="notYet"/>.</summary>
    private static async Task<byte[]> GetAsync(ServerProcessHandle process, string path, HttpStatusCode notYet)
    {
        HttpResponseMessage answer = null!;
        await Until($"{path} is there", async () => (answer = await process.Gateway.GetAsync(path)).StatusCode != notYet);
        return await answer.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync();
    }
}
