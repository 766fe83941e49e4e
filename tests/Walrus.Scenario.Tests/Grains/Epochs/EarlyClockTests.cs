using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Subsidies;
using Walrus.Node.Challenges;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;
using Walrus.Storage.Journals;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Grains.Epochs;

/// <summary>
/// Tests a process whose clock is ahead, so that it submits its steps too early. Each attempt aborts, which produces a block.
/// </summary>
public sealed class EarlyClockTests
{
    private static readonly WalrusNetworkOptions WithFollower = new() { Nodes = 4, Operators = 2, StartsWithOneOrderer = true };

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Follower_backs_off_after_submitting_an_epoch_step_too_early()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(WithFollower);
        await SetFollowerAheadAsync(network, TimeSpan.FromMinutes(31));
        Assert.InRange(await CountAttemptsAsync(network, FollowerOf(network)), 0, 4);
        await network.Operators[1].StopAsync();
    }

    [Fact]
    public async Task A_node_with_the_wrong_account_backs_off_from_revealing_its_nonce()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4 });
        await network.Client.StoreAsync(new byte[300], epochs: 5);
        await network.Clock.AdvanceAsync(TimeSpan.FromMinutes(45), Cancel);
        IServiceProvider services = network.Services(0);
        LocalNode real = services.GetRequiredService<LocalNodes>().All[0];
        LocalNode wrong = new()
        {
            Name = real.Name,
            Index = real.Index,
            Url = real.Url,
            ProtocolKey = real.ProtocolKey,
            Store = real.Store,
            Account = network.Keys.Account(NetworkFounder.DevelopmentAccount),
            ClockError = TimeSpan.FromSeconds(15),
        };
        ChallengeMember member = new(
            wrong, network.Ledger, services.GetRequiredService<AccountSubmitters>(), answers: null!, comparison: null!,
            services.GetRequiredService<NetworkClock>(), new RestoreHold(), NullLogger<ChallengeMember>.Instance);
        member.Wake();
        int attempts = await CountAttemptsAsync(network, wrong.Account.Address);
        wrong.Stopped = true;
        Assert.InRange(attempts, 0, 7);
    }

    [Fact]
    public async Task Follower_with_a_fast_clock_does_not_try_to_end_the_epoch_without_subsidies()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(WithFollower);
        await SubsidyTests.SetRatesAsync(network, new SubsidyRates(UsageBp: 0, Base: 100, PerShard: 0));
        await network.Holder.SubmitAsync(new FundSubsidyPool(2500));
        await network.Clock.AdvanceAsync(TimeSpan.FromMinutes(31), Cancel);
        await SetFollowerAheadAsync(network, TimeSpan.FromMinutes(62));
        await Until("the follower has tried twice", async () => (await ReadEpochChangesAsync(network)).Count >= 2);
        await network.Operators[1].StopAsync();
        Assert.All(await ReadEpochChangesAsync(network), static first => Assert.IsType<ProcessSubsidies>(first));
    }

    private static Address FollowerOf(WalrusNetwork network) => network.Keys.Account(NetworkFounder.GatewayName(1)).Address;

    private static async Task SetFollowerAheadAsync(WalrusNetwork network, TimeSpan offset)
    {
        await network.Operators[1].Ledger.WaitForPositionAsync(network.Ledger.Position, Cancel);
        network.Services(1).GetRequiredService<NetworkClock>().RaiseOffset(offset);
        // A driver that was setting its timer may have missed the clock jump, so wake it with a block.
        await network.Holder.PayAsync(network.Holder.Address, 1);
    }

    /// <summary>Counts the transactions that an account sends within two seconds. A slow machine can only lower the count.</summary>
    private static async Task<int> CountAttemptsAsync(WalrusNetwork network, Address account)
    {
        long started = Stopwatch.GetTimestamp();
        int before = ReadNonce(), counted = 0;
        await Until("the step is still retried after two seconds", () =>
        {
            int sent = ReadNonce() - before;
            if (Stopwatch.GetElapsedTime(started).TotalSeconds < 2)
                counted = sent;
            return sent > counted;
        });
        return counted;

        int ReadNonce() => (int)network.Ledger.Read(machine => machine.FindAccount(account)!.Nonce);
    }

    /// <summary>Returns the first command of each transaction that tried to change the epoch.</summary>
    private static async Task<List<Command>> ReadEpochChangesAsync(WalrusNetwork network)
    {
        List<Command> found = [];
        await foreach (JournalRecord record in network.Journal.ReadAsync(0))
        {
            if (BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is not JournalEntry.Appended appended)
                continue;
            found.AddRange(
                from signed in appended.Block.Transactions
                where signed.Transaction.Commands is [.., InitiateEpochChange] && signed.Transaction.Expiry.Value > 1
                select signed.Transaction.Commands[0]);
        }

        return found;
    }
}
