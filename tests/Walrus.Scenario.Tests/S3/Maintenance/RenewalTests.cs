using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Network.Support.S3;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.S3.Maintenance;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Maintenance;

/// <summary>Tests that S3 keeps its objects when others buy up the capacity, and reports how long its funds will last.</summary>
public sealed class RenewalTests
{
    private static readonly byte[] Content = TestBucket.Bytes(70_000);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Sold_out_epoch_makes_renewals_fail_only_under_the_old_rules(bool hasNewRules)
    {
        await using WalrusNetwork network = await StartAsync(hasNewRules);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", Content);
        await bucket.WaitAsync(minutes: 20);
        await network.Clock.AdvanceEpochsAsync(3);
        await BuyUpAsync(network, epoch: 56);

        await network.Clock.AdvanceEpochsAsync(27);

        Assert.Equal(hasNewRules ? 81 : 56, (await bucket.LocateAsync("key")).EndEpoch);
        Assert.Equal(!hasNewRules, bucket.Problems().Contains("s3_maintenance_failing"));
        await bucket.AssertHoldsAsync("key", Content);
    }

    [Fact]
    public async Task Upload_gets_its_full_lifetime_despite_a_sold_out_epoch()
    {
        await using WalrusNetwork network = await StartAsync();
        await BuyUpAsync(network, epoch: 4);
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();

        await bucket.PutAsync("plain", Content);
        await bucket.PutAsync("locked", Content, Locks.Header(days: 40));

        Assert.Equal(54u, bucket.OwnedBlobs().Single(static blob => blob.Deletable).End.Value);
        Assert.Equal(41u, bucket.PermanentEpochsOf((await bucket.LocateAsync("locked")).BlobIds[0]));
        await bucket.AssertHoldsAsync("plain", Content);
        await network.AssertConservedAsync();
    }

    [Theory]
    [InlineData(70_000, 54)]
    [InlineData(200_000, 10)]
    public async Task Spare_space_is_reused_even_if_a_later_epoch_is_sold_out(int length, uint soldOut)
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("deleted", TestBucket.Bytes(100_000));
        await bucket.DeleteAsync("deleted");
        await bucket.WaitAsync(minutes: 60);
        await network.Clock.AdvanceEpochsAsync(1);
        await BuyUpAsync(network, soldOut);
        long spare = SpareBytes();

        await bucket.PutAsync("key", TestBucket.Bytes(length));

        Assert.Equal(55u, Assert.Single(bucket.OwnedBlobs()).End.Value);
        Assert.InRange(SpareBytes(), 0, spare - 1);
        await network.AssertConservedAsync();

        long SpareBytes() => bucket.Service<BlobAccount>().ListSpareSpace().Sum(static space => (long)space.Size);
    }

    [Fact]
    public async Task Renewals_run_as_a_separate_job()
    {
        await using WalrusNetwork network = await StartAsync();
        TestBucket bucket = await (await TestBucket.CreateAsync(network)).EnableLockAsync();
        await bucket.PutAsync("key", Content, Locks.Header(days: 1));
        JobRegistry jobs = bucket.Service<JobRegistry>();
        BlobObject blob = bucket.OwnedBlobs()[0];
        await bucket.Service<CatalogDatabase>().WriteAsync(db => db.RaiseLockedEpoch(blob.Id, 50, blob.End), CancellationToken.None);

        await jobs.RunnerOf<RenewalDriver>().SettleAsync(CancellationToken.None);

        Assert.Null(jobs.RunnerOf<RenewalDriver>().Failure);
        Assert.Equal(50u, bucket.Service<BlobAccount>().Find(blob.Id)!.End.Value);
    }

    [Fact]
    public async Task Outlook_predicts_when_funds_run_out_if_the_account_is_not_refilled()
    {
        await using WalrusNetwork network = await StartAsync();
        IOutlookSource outlook = network.Services(0).GetServices<IOutlookSource>().OfType<S3Outlook>().Single();
        Assert.Empty(await outlook.ReadOutlookAsync(CancellationToken.None));
        TestBucket bucket = await TestBucket.CreateAsync(network);
        await bucket.PutAsync("key", Content);
        await bucket.WaitAsync(minutes: 30);
        Assert.Null(Assert.Single(await outlook.ReadOutlookAsync(CancellationToken.None)).RunsOut);

        BlobAccount account = bucket.Service<BlobAccount>();
        ulong perDay = account.CostPerEpoch(await bucket.Service<CatalogDatabase>().QueryAsync(UsageTable.CountUnitsAsync));
        await network.Holder.SubmitAsync(new BurnWal(network.Holder.Balance));
        await account.SubmitAsync([new BurnWal(account.Balance - 20 * perDay)], CancellationToken.None);

        OutlookEntry entry = Assert.Single(await outlook.ReadOutlookAsync(CancellationToken.None));
        Assert.Equal(20, (entry.RunsOut!.Value - bucket.Service<NetworkClock>().GetUtcNow()).TotalDays, tolerance: 0.1);
        Assert.Contains($"{account.Address}", entry.Command, StringComparison.Ordinal);
    }

    private static Task<WalrusNetwork> StartAsync(bool hasNewRules = true) => WalrusNetwork.StartAsync(
        new() { Nodes = 4, Epoch = TimeSpan.FromDays(1), NodeCapacity = 1L << 30, WithoutNewRules = !hasNewRules });

    private static async Task BuyUpAsync(WalrusNetwork network, uint epoch)
    {
        ulong free = network.Ledger.Read(
            machine => machine.TotalCapacity - machine.FutureAccounting.Entries.Single(entry => entry.Epoch.Value == epoch).UsedCapacity);
        await network.Holder.SubmitAsync(new ReserveSpaceFor(free, new Epoch(epoch), new Epoch(epoch + 1)));
    }
}
