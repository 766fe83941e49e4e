using Walrus.Ledger.Commands;
using Walrus.Network.Support.S3;
using Walrus.S3;
using Walrus.S3.Content;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Content;

/// <summary>Tests networks with little capacity and accounts with low balances.</summary>
public sealed class CapacityTests(Networks networks)
{
    // The nodes share this capacity, and about 1.7 MB of it is usable. A 300 KB file takes 1.2 MB once it is encoded.
    private const long NodeCapacity = 2_000_000;

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Repeated_uploads_and_deletes_reuse_space_and_pay_only_the_write_fee(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database, nodeCapacity: NodeCapacity);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        BlobAccount account = bucket.Service<BlobAccount>();
        long writeFee = bucket.Service<BlobSizes>().UnitsFor(300_000) * (long)network.Ledger.Read(static machine => machine.Prices.Write);
        for (int round = 0; round < 20; round++)
        {
            ulong before = account.Balance;
            await bucket.PutAsync("key", TestBucket.Bytes(300_000, round));
            await bucket.AssertHoldsAsync("key", TestBucket.Bytes(300_000, round));
            await bucket.DeleteAsync("key");
            if (round >= 5)
                Assert.Equal(writeFee, (long)(before - account.Balance));
        }

        await network.AssertConservedAsync();
    }

    [Fact]
    public async Task Full_network_is_reported_and_accepts_uploads_again_after_a_delete()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: NodeCapacity);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        int stored = 0;
        while ((await bucket.SendAsync($"PUT {stored}", TestBucket.Bytes(300_000, stored))).Status == 200)
            Assert.InRange(++stored, 1, 5);
        await bucket.WaitAsync(minutes: 15);

        // Now not even a snapshot fits, and the last snapshot references every blob.
        await network.Holder.SubmitAsync(
            new ReserveSpace(network.Ledger.Read(static machine => machine.TotalCapacity - machine.UsedCapacity), 9));
        Reply refused = await bucket.SendAsync("PUT more", TestBucket.Bytes(300_000));
        Assert.Contains("--capacity", refused.Is("403 QuotaExceeded").Text, StringComparison.Ordinal);
        await bucket.WaitAsync(minutes: 1);
        Assert.Equal(["s3_network_full"], bucket.Problems());

        await bucket.DeleteAsync("0");
        await bucket.PutAsync("more", TestBucket.Bytes(250_000));

        await bucket.WaitAsync(minutes: 1);
        Assert.Empty(bucket.Problems());
        Assert.Empty(await bucket.VerifyAsync());
    }

    [Fact]
    public async Task Small_reservations_from_different_epochs_are_merged_for_a_large_blob()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, TimeSpan.FromDays(1));
        TestBucket bucket = await TestBucket.CreateAsync(network);
        for (int file = 0; file < 14; file++)
        {
            await bucket.PutAsync($"{file}", TestBucket.Bytes(70_000 + 1000 * file));
            if (file % 4 == 0)
                await network.Clock.AdvanceEpochsAsync(1);
        }

        foreach (string key in await bucket.ListAsync())
            await bucket.DeleteAsync(key);
        await bucket.WaitAsync(minutes: 50);
        ulong used = network.Ledger.Read(static machine => machine.UsedCapacity);

        await bucket.PutAsync("large", TestBucket.Bytes(1_000_000));

        Assert.Equal(used, network.Ledger.Read(static machine => machine.UsedCapacity));
        Assert.Equal(bucket.Service<BlobAccount>().Epoch.Value + 53, (await bucket.LocateAsync("large")).EndEpoch);
        await bucket.AssertHoldsAsync("large", TestBucket.Bytes(1_000_000));
        await network.AssertConservedAsync();
    }

    [Fact]
    public async Task Uploads_are_rejected_to_preserve_14_days_of_renewal_funds()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, TimeSpan.FromHours(1));
        TestBucket bucket = await TestBucket.CreateAsync(network);
        BlobAccount account = bucket.Service<BlobAccount>();
        await network.Holder.SubmitAsync(new TransferWal(account.Address, 400_000), new BurnWal(network.Holder.Balance - 400_000));

        int stored = 0;
        while ((await bucket.SendAsync($"PUT {stored}", TestBucket.Bytes(70_000, stored))).Status == 200)
            Assert.InRange(++stored, 1, 20);

        Assert.Contains(
            "14 days", (await bucket.SendAsync("PUT more", TestBucket.Bytes(70_000))).Is("403 QuotaExceeded").Text,
            StringComparison.Ordinal);
        Assert.InRange(account.EpochsCovered(stored)!.Value, 14 * 24UL, 21 * 24UL);
        await bucket.WaitAsync(minutes: 1);
        Assert.Equal(["s3_funds_low"], bucket.Problems());
    }

    [Fact]
    public async Task An_unreferenced_blob_is_not_extended()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, TimeSpan.FromMinutes(1));
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("dead", TestBucket.Bytes(70_000));
        await bucket.PutAsync("alive", TestBucket.Bytes(70_001));
        await bucket.DeleteAsync("dead");

        await network.Clock.AdvanceEpochsAsync(28);

        Assert.Equal([54u, 81u], bucket.OwnedBlobs().Select(static blob => blob.End.Value).Order());
    }

    [Fact]
    public async Task Small_files_are_stored_directly_on_the_network_once_the_database_limit_is_reached()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        bucket.Service<S3Setup>().MaxPendingBytes = 100_000;
        List<bool> waiting = [];
        for (int file = 0; file < 3; file++)
        {
            await bucket.PutAsync($"{file}", TestBucket.Bytes(60_000, file));
            waiting.Add((await bucket.LocateAsync($"{file}")).IsWaiting);
        }

        await bucket.WaitAsync(minutes: 5);
        await bucket.PutAsync("later", [1]);

        Assert.Equal([true, true, false, true], waiting.Append((await bucket.LocateAsync("later")).IsWaiting));
    }
}
