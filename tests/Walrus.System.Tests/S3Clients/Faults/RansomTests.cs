using System.Security.Cryptography;
using System.Text.Json;
using Amazon.S3;
using Amazon.S3.Model;
using Microsoft.Data.Sqlite;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Founding;
using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Faults;

/// <summary>Checks that versions locked in compliance mode survive an attacker who has the disk and the keys of the S3 host.</summary>
[Suite(Suite.Backups)]
public sealed class RansomTests : IAsyncLifetime
{
    private const string Bucket = "vault", Note = "pay.txt";

    private static readonly string CustomerKey = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    private readonly Operators _network = new();
    private readonly List<(string Key, string Version, byte[] Bytes)> _locked = [];

    public async ValueTask InitializeAsync() => await _network.StartAsync();

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task Compliance_mode_versions_are_restored_on_a_new_host_and_their_receipts_verify_offline()
    {
        S3Host victim = await StartFundedAsync("victim");
        await StoreAsync(victim);
        string copy = _network.PathOf("copy.key");
        File.Copy(victim.KeyFile, copy);
        await SaveReceiptsAsync(victim, "before");

        // Take the time from the ledger, because --before uses ledger time and the development clock is ahead of the machine's clock.
        await _network.AdvanceAsync(epochs: 1);
        ulong height = (await _network.Ledger.GetInfoAsync()).HeadHeight;
        var theft = DateTimeOffset.FromUnixTimeMilliseconds((long)(await _network.Ledger.GetBlockAsync(height)).Header.TimestampMs);
        await ForgeRecordsAsync(victim);
        await victim.Process.KillAsync();
        using (Ed25519Account stolen = victim.OpenAccount())
            await AttackLedgerAsync(stolen);
        Directory.Delete(victim.Folder, recursive: true);

        // The key alone is enough to read everything, although its account is empty.
        S3Host same = await _network.StartS3Async("same key", copy);
        JsonElement unpaid = Parse(await same.RunAsync("restore", "--locked", "--json"), exitCode: 1);
        Assert.Equal([_locked.Count + 1, _locked.Count + 1, 0], Counts(unpaid)[..^1]);

        // The last count is the number of forged lock records. The compromised server may have written each one twice: during maintenance,
        // and for SaveReceiptsAsync.
        Assert.InRange(Counts(unpaid)[^1], _locked.Count, 2 * _locked.Count);
        await AssertRestoredAsync(same, alsoListed: [Note]);
        await same.Process.KillAsync();

        S3Host fresh = await StartFundedAsync("new key");
        JsonElement paid = Parse(await fresh.RunAsync("restore", "--locked", "--old-key", copy, "--before", $"{theft:O}", "--json"));
        Assert.Equal([_locked.Count, 0, 0, 0], Counts(paid));
        await AssertRestoredAsync(fresh, alsoListed: []);
        Parse(await fresh.RunAsync("verify", "--json"));
        await fresh.Process.KillAsync();

        // From now on, the new key is enough.
        S3Host third = await _network.StartS3Async("third", fresh.KeyFile);
        Assert.Equal([_locked.Count, 0, 0, 0], Counts(Parse(await third.RunAsync("restore", "--locked", "--discard-snapshot", "--json"))));
        await AssertRestoredAsync(third, alsoListed: []);
        await SaveReceiptsAsync(third, "after");

        uint epoch = (await _network.Ledger.GetInfoAsync()).Epoch.Value;
        await _network.StopAllAsync();
        await VerifyReceiptsAsync(epoch);
    }

    private static JsonElement Parse(CommandRun run, int exitCode = 0)
    {
        TestContext.Current.TestOutputHelper!.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {run.Out.ReplaceLineEndings("")} {run.Error}");
        Assert.True(run.ExitCode == exitCode, run.Out + run.Error);
        return JsonElement.Parse(run.Out);
    }

    private static int[] Counts(JsonElement result) =>
        Array.ConvertAll(["versions", "unpaid", "failed", "forgeries"], name => result.GetProperty(name).GetInt32());

    private static PutObjectRequest Put(string key, byte[] bytes, ObjectLockMode? mode) => mode is null
        ? new() { BucketName = Bucket, Key = key, InputStream = new MemoryStream(bytes) }
        : new()
        {
            BucketName = Bucket,
            Key = key,
            InputStream = new MemoryStream(bytes),
            ObjectLockMode = mode,
            ObjectLockRetainUntilDate = DateTime.UtcNow.AddYears(5),
        };

    private async Task<S3Host> StartFundedAsync(string name)
    {
        S3Host host = await _network.StartS3Async(name);
        using Ed25519Account account = host.OpenAccount();
        await _network.FundAsync(account.Address, 100_000 * Operators.Wal);
        return host;
    }

    private async Task StoreAsync(S3Host host)
    {
        await host.Sdk.PutBucketAsync(new PutBucketRequest { BucketName = Bucket, ObjectLockEnabledForBucket = true });
        await host.Sdk.PutObjectAsync(Put("unlocked", new byte[100_000], mode: null));
        await host.Sdk.PutObjectAsync(Put("governed", new byte[100_000], ObjectLockMode.Governance));

        (string Key, int Size)[] files =
            [("empty", 0), ("é/small", 10), ("é/small", 2000), ("medium", 500_000), ("large", 26_000_000), ("secret", 99)];
        foreach ((string key, int size) in files)
        {
            byte[] bytes = RandomNumberGenerator.GetBytes(size);
            PutObjectRequest put = Put(key, bytes, ObjectLockMode.Compliance);
            if (key == "secret")
                (put.ServerSideEncryptionCustomerMethod, put.ServerSideEncryptionCustomerProvidedKey) = ("AES256", CustomerKey);
            _locked.Add((key, (await host.Sdk.PutObjectAsync(put)).VersionId, bytes));
        }

        byte[] later = RandomNumberGenerator.GetBytes(300_000);
        _locked.Add(("later", (await host.Sdk.PutObjectAsync(Put("later", later, mode: null))).VersionId, later));
        await host.Sdk.PutObjectRetentionAsync(new PutObjectRetentionRequest
        {
            BucketName = Bucket,
            Key = "later",
            Retention =
                new ObjectLockRetention { Mode = ObjectLockRetentionMode.Compliance, RetainUntilDate = DateTime.UtcNow.AddYears(5) },
        });
    }

    /// <summary>
    /// Simulates the attacker, who edits the database to point every object at a ransom note and makes the server seal records of the
    /// change.
    /// </summary>
    private async Task ForgeRecordsAsync(S3Host host)
    {
        await host.Sdk.PutObjectAsync(Put(Note, "Pay us."u8.ToArray(), ObjectLockMode.Compliance));
        await using (SqliteConnection database = new($"Data Source={Path.Combine(host.Folder, "s3", "names.db")};Pooling=false"))
        {
            const string Forge =
                $"SET (size, parts, first_extent) = (SELECT size, parts, first_extent FROM object WHERE key = CAST('{Note}' AS BLOB))";
            await database.OpenAsync();
            await using SqliteCommand forge = new(
                $"UPDATE object {Forge}; UPDATE object_version {Forge}; UPDATE version_lock SET pending = 0", database);
            await forge.ExecuteNonQueryAsync();
        }

        await SaveReceiptsAsync(host, "forged");
    }

    private async Task AttackLedgerAsync(Ed25519Account stolen)
    {
        KeyRing keys = new(_network.PathOf("intruder"), seed: null);
        using Ed25519Account intruder = keys.Account("intruder");
        List<LedgerBlob> blobs = await new OwnedObjects(_network.Ledger, stolen.Address).GetBlobsAsync().ToListAsync();
        foreach ((int index, LedgerBlob blob) in blobs.Index())
        {
            if (!blob.Attributes.IsEmpty)
                await _network.SubmitAsync(stolen, new TakeAttributes(blob.Id));
            if (blob.Deletable)
            {
                await _network.SubmitAsync(stolen, new DeleteBlob(blob.Id));
                continue;
            }

            Assert.Equal(Reason.EBlobNotDeletable, await RefusalAsync(stolen, new DeleteBlob(blob.Id)));
            await _network.SubmitAsync(stolen, index % 2 == 0 ? new BurnBlob(blob.Id) : new TransferObject(blob.Id, intruder.Address));
        }

        // The account's whole balance is too little stake for one shard, so certificates from the attacker's node have no weight.
        ObjectId node = await _network.RegisterAsync(stolen, keys, "intruder", FreePorts.Take());
        await _network.SubmitAsync(stolen, new StakeWal(node, (await _network.Ledger.GetAccountAsync(stolen.Address)).Balance - 1));
        await _network.AdvanceAsync(epochs: 2);
        Epoch epoch = (await _network.Ledger.GetInfoAsync()).Epoch;
        foreach (BlobId blob in blobs.Where(static blob => !blob.Deletable).Select(static blob => blob.BlobId))
        {
            Command[] attacks =
            [
                new InvalidateBlobId(Sign(new InvalidBlobIdMessage(blob))),
                new DeleteDeniedBlob(Sign(new DenyListedBlobDeletedMessage(blob))),
            ];
            foreach (Command attack in attacks)
                Assert.Equal(CertificateReasons.InvalidSignature, await RefusalAsync(stolen, attack));
        }

        await _network.SubmitAsync(stolen, new TransferWal(intruder.Address, 1));
        Assert.Equal(0UL, (await _network.Ledger.GetAccountAsync(stolen.Address)).Balance);
        Assert.Empty(await new OwnedObjects(_network.Ledger, stolen.Address).GetBlobsAsync().ToListAsync());

        // The forged certificate claims to be signed by all seven members.
        Certificate Sign(MessageBody body)
        {
            byte[] message = new ProtocolMessage(epoch, body).ToBytes();
            return new Certificate(keys.Protocol("intruder").Sign(message).Bytes, new byte[] { 0b111_1111 }, message);
        }
    }

    private async Task<string> RefusalAsync(Ed25519Account sender, Command command) =>
        await Record.ExceptionAsync(() => _network.SubmitAsync(sender, command)) switch
        {
            TransactionAbortedException aborted => aborted.Reason,
            LedgerApiException refused => $"{refused.Reason}",
            var other => $"no refusal: {other}",
        };

    private async Task AssertRestoredAsync(S3Host host, string[] alsoListed)
    {
        Assert.Equal(
            _locked.Select(static version => version.Key).Concat(alsoListed).Order(StringComparer.Ordinal),
            (await host.Sdk.ListVersionsAsync(Bucket)).Versions.Select(static version => version.Key).Order(StringComparer.Ordinal));
        foreach ((string key, string version, byte[] bytes) in _locked)
        {
            GetObjectRequest get = new() { BucketName = Bucket, Key = key, VersionId = version };
            if (key == "secret")
                (get.ServerSideEncryptionCustomerMethod, get.ServerSideEncryptionCustomerProvidedKey) = ("AES256", CustomerKey);
            using GetObjectResponse answer = await host.Sdk.GetObjectAsync(get);
            using MemoryStream read = new();
            await answer.ResponseStream.CopyToAsync(read);
            Assert.True(read.ToArray().AsSpan().SequenceEqual(bytes), $"'{key}' has other bytes.");
            await Assert.ThrowsAsync<AmazonS3Exception>(() => host.Sdk.DeleteObjectAsync(Bucket, key, version));
        }
    }

    private async Task SaveReceiptsAsync(S3Host host, string moment)
    {
        foreach ((string key, string version, _) in _locked)
            Parse(await host.RunAsync(
                "receipt", $"{Bucket}/{key}", "--version-id", version, "--out", _network.PathOf(moment + version), "--json"));
    }

    private async Task VerifyReceiptsAsync(uint epoch)
    {
        foreach (string file in _locked.SelectMany(static locked => new[] { "before" + locked.Version, "after" + locked.Version }))
            Assert.InRange(Parse(await VerifyAsync(file)).GetProperty("permanentUntilEpoch").GetUInt32(), epoch + 45, epoch + 53);

        string real = await File.ReadAllTextAsync(_network.PathOf("after" + _locked[^1].Version));
        string proof = JsonElement.Parse(real).GetProperty("proofs")[0].GetString()!;
        byte[] changed = Convert.FromBase64String(proof);
        changed[40] ^= 1;
        string[] forgeries =
        [
            real.Replace("\"blobs\":[", $"\"blobs\":[\"{default(BlobId)}\",", StringComparison.Ordinal),
            real.Replace(proof, Convert.ToBase64String(changed), StringComparison.Ordinal),
        ];
        foreach (string forged in forgeries)
        {
            await File.WriteAllTextAsync(_network.PathOf("changed"), forged);
            Assert.Contains("forged or damaged", (await VerifyAsync("changed")).Error, StringComparison.Ordinal);
        }

        Task<CommandRun> VerifyAsync(string file) =>
            CommandRun.OfAsync("verify", "receipt", _network.PathOf(file), "--genesis", _network.GenesisFile, "--json");
    }
}
