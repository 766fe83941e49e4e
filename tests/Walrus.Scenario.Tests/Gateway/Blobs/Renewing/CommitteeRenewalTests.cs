using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Blobs;
using Walrus.Gateway.Collections;
using Walrus.Gateway.Publishing;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Support.Ledgers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Gateway.Blobs.Renewing;

/// <summary>Tests renewals on a network of four operators whose committee orders the ledger and charges fees.</summary>
public sealed class CommitteeRenewalTests(ITestOutputHelper output)
{
    private const ulong Funds = 100_000;

    private static readonly WalrusNetworkOptions Options = new() { Nodes = 4, Shards = 12, Operators = 4, OpenNetwork = true };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Racing_gateways_pay_only_once_and_all_succeed(bool hasNewRules)
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Options with { WithoutNewRules = !hasNewRules });
        ObjectId[] due = await StoreDueAsync(network, count: 4);

        await Task.WhenAll(network.Operators.Select(each => RenewAsync(network, each.Index)));

        AssertRenewedOnce(network, due);
    }

    [Fact, Suite(Suite.Publishing)]
    public async Task One_gateway_renews_50_blobs_a_second_at_a_round_trip_of_100_ms()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Options);
        ObjectId[] due = await StoreDueAsync(network, count: 2000);
        foreach (WalrusTestOperator each in network.Operators)
            each.RoundTrip = TimeSpan.FromMilliseconds(100);

        var watch = Stopwatch.StartNew();
        await RenewAsync(network, gateway: 0);

        Timing.Report($"{due.Length} renewals", watch.Elapsed, target: TimeSpan.FromSeconds(due.Length / 50.0));
        output.WriteLine($"{due.Length / watch.Elapsed.TotalSeconds:0} renewals a second");
        AssertRenewedOnce(network, due);
    }

    private static async Task RenewAsync(WalrusNetwork network, int gateway) =>
        Assert.Null((await network.Services(gateway).GetRequiredService<KeptBlobRenewer>().StepAsync(default)).Failure);

    private static void AssertRenewedOnce(WalrusNetwork network, ObjectId[] blobs) => Assert.All(blobs, id =>
    {
        var shared = (SharedBlob)network.Ledger.Read(machine => machine.FindObject(id))!;
        Assert.Equal(new Epoch(54), shared.Blob.End);
        Assert.InRange(Funds - 52 * 100 - shared.Funds, 1UL, TestLedger.RenewalFee);
    });

    /// <summary>Stops the gateways' timers, and stores kept blobs that are in their last epoch.</summary>
    private static async Task<ObjectId[]> StoreDueAsync(WalrusNetwork network, int count)
    {
        foreach (WalrusTestOperator each in network.Operators)
            await network.Services(each.Index).GetRequiredService<JobRegistry>().RunnerOf<KeptBlobRenewer>().StopAsync(default);
        ProcessAccount gateway = network.Services(0).GetRequiredService<ProcessAccount>();
        Publisher publisher = network.Services(0).GetRequiredService<BlobServices>().Publishers.For(gateway.Account);
        StoreRequest request = new()
        {
            Epochs = 1,
            Permanent = true,
            Share = true,
            Force = true,
            Receiver = null,
            ReuseResources = false,
            Attributes = BlobAttributes.Empty.With(Keeping.Attribute, "1"),
        };
        await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (number, stopping) =>
            await publisher.StoreAsync(new MemoryBlobSource(BitConverter.GetBytes(number)), request, publisher.Now(), stopping));

        ObjectId[] blobs = network.Ledger.Read(static machine =>
            machine.Published.Renewals.List(default, machine.Epoch.Plus(1)).Select(static blob => blob.Id).ToArray());
        Assert.Equal(count, blobs.Length);
        foreach (ObjectId[] batch in blobs.Chunk(TransactionLimits.MaxCommands))
        {
            TransactionBuilder funding = new();
            Array.ForEach(batch, id => funding.Add(new FundSharedBlob(id, Funds)));
            await network.SubmitterOf(gateway.Account).SubmitAsync(funding);
        }

        await Task.WhenAll(network.Operators.Select(static each => each.Ledger.RequireCaughtUpAsync(default)));
        return blobs;
    }
}
