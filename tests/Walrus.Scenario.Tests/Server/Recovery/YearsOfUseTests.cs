using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Ledger;
using Walrus.Client.S3;
using Walrus.Core.Bcs;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.Hosting.Files;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Accounts;
using Walrus.S3;
using Walrus.S3.Content;
using Walrus.S3.Model;
using Walrus.Storage.Journals;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Recovery;

/// <summary>Overwrites objects for years on a server with a small limit for its history. One object is locked for ten years.</summary>
[LinuxOnly]
public sealed class YearsOfUseTests(ITestOutputHelper output) : IAsyncDisposable
{
    private const string Vault = "vault", Deed = "deed", Content = "The house is mine.";
    private const int Keys = 3, Limit = 64 << 10;

    // A hand-over stays for each epoch, in a file and in the journal's beginning. An epoch's blocks take ten times as much.
    private const int BytesPerEpoch = 2500;

    // Write-ahead logs and RocksDB's files fill and empty over more epochs than the test has, so they are only held to a ceiling.
    private const long BufferBytes = 16 << 20;

    private readonly RecoverySite _site = new();
    private string[] _options = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ILedgerJournal Journal => _site.Services.GetRequiredService<ILedgerJournal>();

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public Task After_a_year_nothing_grows_and_a_new_host_finds_the_locked_object() => RunAsync(epochs: 18, epochDays: 21);

    [Fact, Suite(Suite.Backups)]
    public Task After_five_years_nothing_grows_and_a_new_host_finds_the_locked_object() => RunAsync(epochs: 132, epochDays: 14);

    private sealed record Sizes(long Data, long Copy, long Archive);

    private async Task RunAsync(int epochs, int epochDays)
    {
        await FoundAsync(epochDays);
        List<Sizes> sizes = [];
        long forgedBefore = 0;
        for (int epoch = 0; epoch < epochs; epoch++)
        {
            await OverwriteAsync(epoch);

            // Nobody renews the forged record, so it must be late enough to outlast the test, and early enough to be pruned.
            if (epoch == epochs - 10)
                forgedBefore = await ForgeRecordAsync();
            await DevelopmentControls.AdvanceAsync(_site.Gateway, epochs: 1);
            await _site.Services.Job("journal_pruning").SettleAsync(Cancel);
            if (epoch >= epochs / 3)
                sizes.Add(await MeasureAsync());
        }

        AssertLevel("The data folder", [.. sizes.Select(static size => size.Data)]);
        AssertLevel("A recovery copy", [.. sizes.Select(static size => size.Copy)]);
        AssertLevel("The archive", [.. sizes.Select(static size => size.Archive)]);
        Address gateway = _site.Services.GetRequiredService<ProcessAccount>().Account.Address;
        Assert.InRange(_site.Ledger.Read(machine => machine.OwnedObjects(gateway).Count()), 0, 2 * Keys);
        Assert.InRange(await Journal.GetFirstAsync(Cancel), forgedBefore, long.MaxValue);
        await _site.Users.VerifyAsync();

        await RecoverFromDisksAsync();
        await AssertFindsDeedAsync(_site.Data);
        await using HostedServer host = await MoveS3ToNewHostAsync(_site.PathOf("new-host"));
        await AssertFindsDeedAsync(_site.PathOf("new-host"));
    }

    private async Task FoundAsync(int epochDays)
    {
        _options = ["--epoch", $"{epochDays}d", "--journal-size", $"{Limit}", "--event-log-size", $"{Limit}"];
        await _site.RestartAsync(_options);
        await _site.Users.CreateBucketAsync();
        S3Probe root = new(_site.Data);
        await root.SendAsync(HttpMethod.Put, $"/{Vault}", headers: new() { ["x-amz-bucket-object-lock-enabled"] = "true" });
        await root.SendAsync(HttpMethod.Put, $"/{Vault}/{Deed}", Bytes.Of(Content).ToArray(), headers: new()
        {
            ["x-amz-object-lock-mode"] = "COMPLIANCE",
            ["x-amz-object-lock-retain-until-date"] = $"{DateTime.UtcNow.AddYears(10):s}Z",
        });
        _site.HasControls = true;
        await _site.RestartAsync(_options);
        await _site.Users.VerifyAsync();
    }

    /// <summary>Overwrites objects of S3, and stores blobs through the gateway that nobody renews or deletes.</summary>
    private Task OverwriteAsync(int epoch) => Task.WhenAll(Enumerable.Range(0, Keys).Select(async key =>
    {
        await _site.Users.PutBothSizesAsync($"key-{key}");
        using ByteArrayContent body = new(Bytes.Random(epoch * Keys + key, length: 100));
        using HttpResponseMessage stored =
            await _site.Gateway.PutAsync(new Uri("/v1/blobs?epochs=1&permanent=true", UriKind.Relative), body, Cancel);
        Assert.Equal(HttpStatusCode.OK, stored.StatusCode);
    }));

    /// <summary>Seals a record that gives the locked version other contents. Returns a position of the journal after that.</summary>
    private async Task<long> ForgeRecordAsync()
    {
        MasterKey key = _site.Services.GetRequiredService<S3Setup>().Key;
        S3ReceiptBody receipt = await _site.Users.Management.GetReceiptAsync(Vault, Deed, version: null, Cancel);
        BlobNetwork network = _site.Services.GetRequiredService<BlobNetwork>();
        LockRecord real =
            LockRecord.Open(key, (await network.ReadFileAsync(BlobId.Parse(receipt.Records[0]), LockRecord.FileName, Cancel)).File)[0]!;
        byte[] forged = LockRecord.Seal(key, [real with { Modified = real.Modified.AddSeconds(-1) }]);
        await _site.Services.GetRequiredService<BlobWriter>().StoreRecordsAsync(
            [new QuiltInput(LockRecord.FileName, new MemoryBlobSource(forged))], lockedEpoch: 1000, Cancel);
        return await Journal.GetHeadAsync(Cancel);
    }

    private async Task<Sizes> MeasureAsync()
    {
        await _site.Services.WaitForCopiesAsync(_site.Disks.Count);
        File.Delete(_site.Archive);
        (await _site.RunAsync("backup", _site.Archive)).Succeeded();

        DataFolder data = new(_site.Data);
        Assert.InRange(Measure(data.Events), 0, 3 * Limit);
        Assert.InRange(Measure(data.Root, IsBuffer), 0, BufferBytes);
        long copy = Measure(RecoverySite.FolderOn(_site.Disks[0]).Root);
        return new Sizes(Measure(data.Root, path => !IsBuffer(path)), copy, new FileInfo(_site.Archive).Length);

        bool IsBuffer(string path) => path.EndsWith("-wal", StringComparison.Ordinal)
            || path.StartsWith(data.State, StringComparison.Ordinal) || path.StartsWith(data.Indexes, StringComparison.Ordinal);
    }

    private static long Measure(string folder, Func<string, bool>? counts = null) =>
        new DirectoryInfo(folder).EnumerateFiles("*", SearchOption.AllDirectories)
            .Where(file => counts?.Invoke(file.FullName) != false && file.Exists).Sum(static file => file.Length);

    /// <summary>Compares the peaks of the two halves, because each pruning makes the sizes fall.</summary>
    private void AssertLevel(string name, long[] sizes)
    {
        int half = sizes.Length / 2;
        string course = $"{name} took {string.Join(' ', sizes.Select(static size => size / 1000))} KB.";
        output.WriteLine(course);
        Assert.True(sizes[0] - sizes.Min() <= 3 * Limit, $"The pruning had not begun. {course}");
        Assert.True(sizes.Skip(half).Max() - sizes.Take(half).Max() <= Limit + half * BytesPerEpoch, course);
    }

    private async Task RecoverFromDisksAsync()
    {
        await _site.Services.WaitForCopiesAsync(_site.Disks.Count);
        await _site.StopAsync();
        _site.LoseDataFolder();
        (await _site.RunAsync("restore", "--from-disks")).Succeeded();
        await _site.RestartAsync(_options);
        await _site.Users.VerifyAsync();
    }

    /// <summary>Erases S3's database, and starts a host that has nothing but the genesis and S3's key.</summary>
    private async Task<HostedServer> MoveS3ToNewHostAsync(string folder)
    {
        string genesis = _site.PathOf("genesis.bin");
        await File.WriteAllBytesAsync(genesis, BcsFormat.ToBytes(await new LedgerClient(_site.Gateway).GetGenesisAsync(Cancel)), Cancel);
        await _site.StopAsync();
        DataFolder old = new(_site.Data);
        Directory.Delete(old.S3, recursive: true);
        string keys = Directory.CreateDirectory(new DataFolder(folder).Keys).FullName;
        File.Copy(Path.Combine(old.Keys, "buckets.key"), Path.Combine(keys, "buckets.key"));
        _site.Roles = "node,gateway";
        await _site.RestartAsync(_options);
        await Until("a signed snapshot is offered", async () =>
        {
            using HttpResponseMessage answer = await _site.Gateway.GetAsync(new Uri("/v1/ledger/snapshot", UriKind.Relative), Cancel);
            return answer.IsSuccessStatusCode;
        });
        return await HostedServer.StartAsync(
            [
                "--roles", "s3", "--s3-port", $"{FreePorts.Take()}", "--data", folder, "--dev", "true", "--genesis", genesis,
                "--ledger", $"{_site.Gateway.BaseAddress}",
            ],
            environment: null);
    }

    private static async Task AssertFindsDeedAsync(string data)
    {
        using S3Users users = new(data);
        S3LockedRestoreBody result = await users.Management.RestoreLockedAsync(new(DiscardsSnapshot: true), Cancel);
        Assert.Equal((1, 1, 0), (result.Versions, result.Forgeries, result.Failed));
        Assert.Equal(Content, await new S3Probe(data).SendAsync(HttpMethod.Get, $"/{Vault}/{Deed}"));
    }
}
