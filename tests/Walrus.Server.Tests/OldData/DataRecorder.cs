using System.Net;
using Walrus.Client.Founding;
using Walrus.Client.Ledger;
using Walrus.Client.Payments;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Transactions;
using Walrus.Servers;
using Walrus.Storage.Journals;
using Walrus.Testing;

namespace Walrus.Server.Tests;

/// <summary>
/// Writes the folders in <c>tests/data</c> with a server that is about to be released, so that every later one can be held to them.
/// </summary>
/// <param name="server">The <c>Walrus.Server.dll</c> that writes.</param>
/// <param name="output">Where the archives go.</param>
internal sealed class DataRecorder(string server, string output)
{
    /// <summary>First argument of the program that asks for this.</summary>
    public const string Verb = "record";

    // A hundred years: nothing ends because a test runs long after this was written.
    private const string Epoch = "730d";
    private const uint Long = 50;
    private const ulong ReadPrice = 1000;
    private const int SmallSegment = 8 << 10;
    // A storage challenge has ended by then, and the next epoch has not begun.
    private const long AfterChallenge = 730 * 24 * 3600 * 97L / 100;
    private const string ChallengePath = "/v1/challenges/3";
    private const int SentBytes = 200_000;
    private static readonly string[] SmallNetwork = ["--nodes", "4", "--shards", "10", "--epoch", Epoch];

    public async Task<int> RunAsync()
    {
        Directory.CreateDirectory(output);
        await RecordStoppedAsync();
        await RecordKilledAsync();
        await RecordPostgresAsync();
        await RecordAzureAsync();
        await RecordBucketsAsync();
        await RecordBucketsInPostgresAsync();
        return 0;
    }

    private async Task RecordStoppedAsync()
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Stopped);
        await using (ServerProcessHandle process = await StartAsync(network, SmallNetwork))
        {
            await StoreAsync(network, process);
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
        await using (ServerProcessHandle process = await StartAsync(network, SmallNetwork))
        {
            await StoreAsync(network, process);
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
        CommandRun founded = await CommandRun.OfAsync(
            [
                "genesis", "--out", network.GenesisFile, "--keys", network.Keys, "--n-shards", "10",
                "--epoch", Epoch, "--capacity", "1GB", "--development", .. urls,
            ]);
        Assert.True(founded.ExitCode == 0, founded.Error);
        Dictionary<string, string> environment = new() { ["ConnectionStrings__walrusdb"] = await postgres.GetConnectionStringAsync() };
        await using (ServerProcessHandle process =
            await StartAsync(network, ["--genesis", network.GenesisFile, "--journal", "postgres"], environment))
        {
            await StoreAsync(network, process);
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
            await StartAsync(network, [.. SmallNetwork, "--journal", "azure", "--slivers", "azure"], environment))
        {
            await StoreAsync(network, process);
            Assert.Equal(0, await process.TerminateAsync());
        }

        await CloudCopy.SaveAsync(connection, network.Cloud);
        await network.PackAsync(output);
    }

    private async Task RecordBucketsAsync()
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.Buckets);
        await using (ServerProcessHandle process = await StartAsync(network, [.. SmallNetwork, .. OldBucketTests.ServerOptions()]))
        {
            await OldBucketTests.FillAsync(network, process);
            Assert.Equal(0, await process.TerminateAsync());
        }

        await network.PackAsync(output);
    }

    private async Task RecordBucketsInPostgresAsync()
    {
        using OldNetwork network = OldNetwork.Create(OldNetwork.BucketsInPostgres);
        await using PostgresServer postgres = new();
        Dictionary<string, string> environment = new() { ["ConnectionStrings__walrusdb"] = await postgres.GetConnectionStringAsync() };
        string[] options = [.. SmallNetwork, .. OldBucketTests.ServerOptions(), "--journal", "postgres"];
        await using (ServerProcessHandle process = await StartAsync(network, options, environment))
        {
            await OldBucketTests.FillAsync(network, process);
            Assert.Equal(0, await process.TerminateAsync());
        }

        await File.WriteAllTextAsync(network.Dump, await postgres.DumpAsync("walrus_ledger") + await postgres.DumpAsync("walrus_s3"));
        await network.PackAsync(output);
    }

    /// <summary>Blobs of all kinds: permanent and deletable, empty, small and larger, ended and deleted; and some epochs.</summary>
    private static async Task StoreAsync(OldNetwork network, ServerProcessHandle process)
    {
        WalrusTestClient client = new(process.Gateway);
        using Ed25519Account owner = network.OpenKeys().Account(NetworkFounder.DevelopmentAccount);
        await KeepAsync(Bytes(0, 1), permanent: false);
        await KeepAsync(Bytes(1, 700), permanent: true);
        await KeepAsync(Bytes(2, 15_000), permanent: false);
        await KeepAsync(Repeated(3, 1_500_000), permanent: true);
        byte[] ended = Bytes(4, 900), deleted = Bytes(5, 5_000);
        StoredBlob short1 = await client.StoreAsync(ended, epochs: 1);
        await File.WriteAllBytesAsync(Path.Combine(network.Ended, short1.BlobId.ToString()), ended);
        StoredBlob owned = await client.StoreAsync(deleted, Long, owner: owner.Address);
        await File.WriteAllBytesAsync(Path.Combine(network.Ended, owned.BlobId.ToString()), deleted);
        await new AccountClient(new LedgerClient(process.Gateway), owner)
            .SubmitAsync(new TransactionBuilder().Add(new DeleteBlob(owned.Object!.Value)));
        await DevelopmentControls.AdvanceAsync(process.Gateway, epochs: 2);
        await KeepAsync(Bytes(6, 1_200), permanent: false);

        async Task KeepAsync(byte[] bytes, bool permanent)
        {
            BlobId blob = (await client.StoreAsync(bytes, Long, permanent)).BlobId;
            await File.WriteAllBytesAsync(Path.Combine(network.Stored, blob.ToString()), bytes);
        }
    }

    /// <summary>The storage challenge of this epoch, until its transcript is there.</summary>
    private static async Task HoldChallengeAsync(ServerProcessHandle process)
    {
        using StringContent body = new($$"""{"seconds":{{AfterChallenge}}}""");
        using HttpResponseMessage moved = await process.Gateway.PostAsync(new Uri("/dev/v1/clock/advance", UriKind.Relative), body);
        Assert.True(moved.IsSuccessStatusCode, await moved.Content.ReadAsStringAsync());
        await GetAsync(process, ChallengePath, HttpStatusCode.NotFound);
    }

    /// <summary>An upload that its client has not finished.</summary>
    private static async Task BeginUploadAsync(OldNetwork network, ServerProcessHandle process)
    {
        byte[] bytes = Repeated(7, 2 * SentBytes);
        using HttpRequestMessage begin = new(HttpMethod.Put, $"/v1/blobs?epochs={Long}")
        {
            Content = new ByteArrayContent(bytes, 0, SentBytes),
            Headers = { { "Upload-Complete", "?0" } },
        };
        using HttpResponseMessage begun = await process.Gateway.SendAsync(begin);
        await File.WriteAllTextAsync(network.UploadPlace, begun.Headers.Location!.ToString());
        await File.WriteAllBytesAsync(network.UploadBody, bytes);
    }

    /// <summary>
    /// What people keep outside a network, and a journal of several segments, which would take 64 MiB with the server's own settings.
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

        await using ServerProcessHandle process = await StartAsync(source, []);
        string blob = Path.GetFileName(Directory.EnumerateFiles(source.Stored).First());
        await KeepAsync($"/v1/ledger/proofs/blobs/{blob}", "proof.json");
        await KeepAsync("/v1/ledger/genesis", "genesis.json");
        await KeepAsync(ChallengePath, "challenge.json");
        File.Copy(Path.Combine(source.Stored, blob), Path.Combine(files.Stored, blob));
        CommandRun encoded = await CommandRun.OfAsync(
            "encode", Path.Combine(files.Stored, blob), "--n-shards", "10", "--out", Path.Combine(files.Root, "encoded"));
        Assert.True(encoded.ExitCode == 0, encoded.Error);
        await files.PackAsync(output);

        // The committee signs checkpoints when the server has been ready for a moment: until then there is no proof.
        async Task KeepAsync(string path, string name) =>
            await File.WriteAllBytesAsync(Path.Combine(files.Root, name), await GetAsync(process, path, HttpStatusCode.ServiceUnavailable));
    }

    /// <summary>Asks until the answer is another one than that it is not there yet.</summary>
    private static async Task<byte[]> GetAsync(ServerProcessHandle process, string path, HttpStatusCode notYet)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        using PeriodicTimer look = new(TimeSpan.FromMilliseconds(200));
        HttpResponseMessage answer;
        while ((answer = await process.Gateway.GetAsync(new Uri(path, UriKind.Relative), limit.Token)).StatusCode == notYet)
            await look.WaitForNextTickAsync(limit.Token);
        return await answer.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(limit.Token);
    }

    private Task<ServerProcessHandle> StartAsync(OldNetwork network, string[] options, Dictionary<string, string>? environment = null)
    {
        ServerPorts ports = ServerPorts.Find() with { NodeBase = network.NodePort };
        return ServerProcessHandle.StartAsync(
            ServerProcessHandle.Arguments(ports, network.Data, options), environment, ports.Gateway, server);
    }

    private static byte[] Bytes(int seed, int length)
    {
        byte[] bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }

    /// <summary>Bytes that a code makes longer and an archive short again.</summary>
    private static byte[] Repeated(int seed, int length)
    {
        byte[] pattern = Bytes(seed, 1000);
        return [.. Enumerable.Range(0, length).Select(i => pattern[i % pattern.Length])];
    }
}
