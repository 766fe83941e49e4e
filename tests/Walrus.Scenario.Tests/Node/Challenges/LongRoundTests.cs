using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Payments;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Development;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Founding;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Challenges;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Operations.Outlook;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Storage.Slivers;
using Walrus.Support.Ledgers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Challenges;

/// <summary>Tests long challenge rounds. A test network's clock is frozen, so a round lasts until the test advances the clock.</summary>
public sealed class LongRoundTests
{
    private static readonly WalrusNetworkOptions Options = new() { Nodes = 4, Shards = 13, Seed = 29 };
    private static readonly byte[] Content = TestBlob.BytesOf(29, 50_000);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Reads_are_not_paused_with_a_single_operator()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Options with { Silos = 2 });
        await network.Nodes[3].InjectAsync(new NodeFault(NodeFaultKind.StaySilent));
        BlobId blob = await StoreAndPauseAsync(network);
        Assert.Equal(Content, await network.Gateway.GetByteArrayAsync(UrlOf(blob), Test));

        await network.Clock.AdvanceAsync(TimeUntil(network, static schedule => schedule.RevealMs(0) + 1), Test);

        Assert.Equal([blob], network.Ledger.Read(static machine => machine.ChallengedBlobs(0)));
        Assert.Equal(Content, await network.Gateway.GetByteArrayAsync(UrlOf(blob), Test));
        Assert.True(PauseOf(network).IsOn);
    }

    [Fact]
    public async Task Reads_are_paused_unless_one_operator_has_the_keys_of_all_nodes()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(Options with { Operators = 2 });
        BlobId blob = (await network.Client.StoreAsync(Content, epochs: 5)).BlobId;
        await network.Clock.AdvanceAsync(TimeSpan.FromMinutes(31), Test);
        DateTimeOffset start = network.Clock.Read().Now + TimeUntil(network, static schedule => schedule.RevealMs(0) + 5000);
        using TemporaryFolder right = new(), wrong = new();

        Assert.True(IsHeld(PauseOf(network).Operator!));
        Assert.True(IsHeld(WithKeys(wrong, Options.Seed + 1)));
        Assert.False(IsHeld(WithKeys(right, Options.Seed)));

        bool IsHeld(SoleOperator owner)
        {
            ReadPause pause = new(network.Ledger, new NetworkClock(new FakeTimeProvider(), start)) { Operator = owner };
            return !pause.WaitAsync(blob, Test).AsTask().IsCompleted;
        }

        SoleOperator WithKeys(TemporaryFolder folder, ulong seed)
        {
            KeyRing keys = new(folder.Path, seed);
            keys.Account("node-1").Dispose();
            keys.Account("node-3").Dispose();
            return new SoleOperator(network.Ledger, network.Services(0).GetRequiredService<ClusterNodes>(), keys);
        }
    }

    [Fact, Suite(Suite.Epochs)]
    public async Task Client_reads_survive_a_two_minute_round()
    {
        await using WalrusNetwork sole = await WalrusNetwork.StartAsync(Options);
        await using WalrusNetwork open = await WalrusNetwork.StartAsync(Options with { Silos = 3 });
        // The other silos lack this node's key, so they must assume that it belongs to another operator.
        await open.KillSiloAsync(2);
        await StoreAndPauseAsync(sole);
        BlobId blob = await StoreAndPauseAsync(open);
        using WalrusClient verifying = open.CreateClient(open.CreateVerifyingOptions() with { MaxAttempts = 2 });
        using MemoryStream copy = new();
        Task<byte[]>[] reads = [open.Walrus.ReadAllBytesAsync(blob, Test), verifying.ReadAllBytesAsync(blob, Test)];
        Task copying = new ReadPayer(open.Gateway, Make.Account(1), new() { Limit = 0 }).ReadAsync(blob, copy, Test);

        // Each request waits ten seconds before it is rejected.
        for (int i = 0; i < 12; i++)
        {
            using HttpResponseMessage refusal = await open.Gateway.GetAsync(UrlOf(blob), Test);
            Assert.Equal(HttpStatusCode.ServiceUnavailable, refusal.StatusCode);
            Assert.NotNull(refusal.Headers.RetryAfter);
            Assert.Equal(Content, await sole.Gateway.GetByteArrayAsync(UrlOf(blob), Test));
            Assert.True(PauseOf(sole).IsOn);
            Assert.All([.. reads, copying], static read => Assert.False(read.IsCompleted, read.Exception?.ToString()));
        }

        await open.Clock.AdvanceAsync(TimeSpan.FromMinutes(1), Test);
        await copying;
        Assert.All([.. await Task.WhenAll(reads), copy.ToArray()], static bytes => Assert.Equal(Content, bytes));
    }

    [Fact]
    public async Task A_node_abandons_an_unfinished_round_when_the_next_one_starts()
    {
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(Options with { CreateStore = static () => new WatchedStore(new MemorySliverStore()) });
        await StoreAndPauseAsync(network);
        ILedgerOrderer orderer = network.Services(0).GetRequiredService<ILedgerOrderer>();
        int reads = 0;
        ((WatchedStore)network.StoreOf(3)).Before =
            stop => Interlocked.Increment(ref reads) == 1 ? Task.Delay(Timeout.InfiniteTimeSpan, stop) : Task.CompletedTask;
        await orderer.AdvanceClockAsync(TimeUntil(network, static schedule => schedule.RevealMs(0)));
        await Until("one node hangs", () => Volatile.Read(ref reads) == 1 && Challenge().Answered.Count == 3);

        await orderer.AdvanceClockAsync(TimeUntil(network, static schedule => schedule.RevealMs(1)));

        await Until("it answers the second round", () => Challenge().Answered.GetValueOrDefault(network.Nodes[3].Id) == 1);
        ChallengeOutlook outlook = network.Services(0).GetServices<IOutlookSource>().OfType<ChallengeOutlook>().Single();
        Assert.Matches(@"^1 blob took .* of the (6\.7|8\.3) s allowed", Assert.Single(await outlook.ReadOutlookAsync(Test)).State);

        EpochChallenge Challenge() => network.Ledger.Read(static machine => machine.Challenge);
    }

    [Theory]
    [InlineData(50, 150_000_000UL, null)]
    [InlineData(80, null, "walrus node adopt-rules --keys DIR")]
    [InlineData(200, 150_000_000UL, "walrus node set-parameter ChallengeBytesPerSecond 37000000 --keys DIR")]
    public void The_outlook_warns_before_a_node_misses_its_challenge_deadline(int seconds, ulong? speed, string? command)
    {
        ChallengeTiming timing = new(Blobs: 9, TimeSpan.FromSeconds(seconds), Allowed: TimeSpan.FromSeconds(100));

        OutlookEntry entry = ChallengeOutlook.Describe("node-0", timing, speed);

        Assert.Equal((command is not null, command), (entry.IsAtRisk, entry.Command));
    }

    private static Uri UrlOf(BlobId blob) => new($"/v1/blobs/{blob}", UriKind.Relative);

    private static ReadPause PauseOf(WalrusNetwork network) => network.Services(0).GetRequiredService<ReadPause>();

    private static TimeSpan TimeUntil(WalrusNetwork network, Func<ChallengeSchedule, ulong> instant)
    {
        ulong instantMs = network.Ledger.Read(machine => instant(machine.ChallengeSchedule!));
        return DateTimeOffset.FromUnixTimeMilliseconds((long)instantMs) - network.Clock.Read().Now;
    }

    private static async Task<BlobId> StoreAndPauseAsync(WalrusNetwork network)
    {
        BlobId blob = (await network.Client.StoreAsync(Content, epochs: 5)).BlobId;
        await Until("the last node holds it", () => network.Nodes[3].Store.ListSlivers(blob).Count == 2 * network.Nodes[3].Weight);
        await network.Clock.AdvanceAsync(TimeUntil(network, static schedule => schedule.PauseMs(0)), Test);
        Assert.True(PauseOf(network).IsOn);
        return blob;
    }
}
