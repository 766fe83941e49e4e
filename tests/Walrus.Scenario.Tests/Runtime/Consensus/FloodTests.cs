using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Node.Http;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Runtime.Simulation;

namespace Walrus.Scenario.Tests.Runtime.Consensus;

/// <summary>Tests that a flood of requests has a bounded cost for one simulated operator.</summary>
public sealed class FloodTests : IDisposable
{
    private const int StrangersAtOnce = 512;

    private readonly Simulator _world = new(seed: 1, Cast.GenesisWith(TimeSpan.FromHours(1), isOpen: true));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private SimulatedOperator Victim => _world.Operators[0];

    private SimulatedProcess Process => Victim.Process!;

    private ulong Head => Process.Read(static machine => machine.Head.Height);

    private int IncludedForgeries => (int)Process.Read(static machine => machine.FindAccount(Cast.Stranger(0).Address)!.Nonce);

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task Anonymous_long_polls_do_not_use_up_a_members_quota()
    {
        PayUntil(height: 1);
        ulong next = Head + 1;
        await using WebApplication node = await ServeAsync();
        using HttpClient http = node.GetTestClient();

        Task<byte[]>[] strangers = [.. Enumerable.Range(0, 600).Select(_ => FetchAsync(http, next, asker: null))];
        await Until("the polls beyond the strangers' share are answered", () => CountWaiting(strangers) <= StrangersAtOnce);
        Task<byte[]> member = FetchAsync(http, next, _world.Operators[1]);
        Assert.Equal(Process.Serve(1), await FetchAsync(http, 1, _world.Operators[2]));
        Assert.Equal(StrangersAtOnce, CountWaiting(strangers));
        Assert.False(member.IsCompleted);

        PayUntil(next);
        Assert.Equal(next, DecisionsIn(await member)[0].Height);
        await Task.WhenAll(strangers);

        static int CountWaiting(Task[] polls) => polls.Count(static poll => !poll.IsCompleted);
    }

    [Fact]
    public async Task Address_that_polls_too_often_is_throttled_without_affecting_others()
    {
        PayUntil(height: 1);
        FakeTimeProvider time = new();
        await using WebApplication node = await ServeAsync(time);
        for (int poll = 0; poll < 32; poll++)
            Assert.Equal(200, await PollAsync("192.0.2.1"));

        // The rate limit allows four more requests within 100 ms.
        Task<int>[] flood = [.. Enumerable.Range(0, 100).Select(_ => PollAsync("192.0.2.1"))];
        await Until("the rest are refused", () => flood.Count(static poll => poll is { IsCompleted: true, Result: 429 }) == 96);
        Assert.Equal(200, await PollAsync("192.0.2.2"));
        await Until("the four have had their turn", () =>
        {
            time.Advance(TimeSpan.FromMilliseconds(25));
            return flood.All(static poll => poll.IsCompleted);
        });
        Assert.Equal(4, (await Task.WhenAll(flood)).Count(static status => status == 200));

        async Task<int> PollAsync(string address) => (await node.GetTestServer().SendAsync(
            http => (http.Request.Path, http.Connection.RemoteIpAddress) = ("/v1/consensus/decisions/1", IPAddress.Parse(address)),
            Cancel)).Response.StatusCode;
    }

    [Fact]
    public async Task Unfinished_anonymous_request_bodies_do_not_block_a_members_request()
    {
        await using WebApplication node = await ServeAsync();
        using HttpClient http = node.GetTestClient();
        TaskCompletionSource finish = new();

        Task<HttpStatusCode>[] strangers = [.. Enumerable.Range(0, StrangersAtOnce + 1).Select(_ => PostAsync(http, finish.Task, null))];

        Assert.Equal(HttpStatusCode.ServiceUnavailable, await await Task.WhenAny(strangers));
        Assert.Equal(HttpStatusCode.NoContent, await PostAsync(http, Task.CompletedTask, _world.Operators[1]));
        finish.SetResult();
        await Task.WhenAll(strangers);
    }

    [Fact]
    public void Blocked_transactions_are_skipped_without_verifying_or_decoding_them()
    {
        int early = Simulator.Options.EarlyPerAccount, before = Process.Pool.Count;
        Process.ReceiveTransactions([.. Enumerable.Range(1, early).SelectMany(nonce => TransactionForwarder.Frame(Burn(0, nonce)))]);
        byte[] unsigned = TransactionForwarder.Frame(Burn(0, early + 1)), garbled = TransactionForwarder.Frame(Burn(0, early + 2));
        unsigned[^40] ^= 1;
        garbled.AsSpan(80).Fill(0xFF);

        Process.ReceiveTransactions([.. unsigned, .. garbled, .. TransactionForwarder.Frame(Burn(1, nonce: 0))]);

        Assert.Equal(before + early + 1, Process.Pool.Count);
        byte[] wanted = TransactionForwarder.Frame(Burn(0, nonce: 0));
        wanted[^40] ^= 1;
        Assert.Throws<BcsException>(() => Process.ReceiveTransactions(wanted));
    }

    [Fact]
    public void Smaller_blocks_keep_a_transaction_flood_from_starving_payments()
    {
        Stranger stranger = new(_world);
        stranger.FloodWithBytes(count: 19, periodMs: 60_000);
        _world.RunUntil("those are in blocks", limitMs: 9000, () => Process.Pool.Count == 0);
        Assert.True(Process.Read(static machine => machine.Fees.IsAboveFloor));

        stranger.FloodWithPairings(count: 40);
        Victim.Pays = true;
        _world.RunUntil("some forgeries are in a block", limitMs: 20_000, () => IncludedForgeries > 0);

        Assert.InRange(IncludedForgeries, 1, 10);
        _world.RunUntil("a payment is made", limitMs: 20_000, () => Victim.Payments.Count > 0);
        Assert.InRange(IncludedForgeries, 1, 30);
    }

    [Fact]
    public void Padded_batch_of_decisions_does_not_mark_the_process_as_behind()
    {
        PayUntil(height: 2);
        List<Decision> real = DecisionsIn(Process.Serve(1));
        (DecisionFetcher fetcher, NodeId faulty) = (Process.Fetcher, _world.IdOf(Cast.Members - 1));
        fetcher.Request(faulty, height: 1);
        fetcher.Arrive(faulty, [real[0], .. Enumerable.Repeat(real[1], DecisionArchive.BatchSize - 1)]);

        foreach (ulong height in new ulong[] { 1, 2, 3 })
            fetcher.Continue(height, static (_, _) => true);

        Assert.False(fetcher.IsBehind);
    }

    [Fact]
    public async Task A_write_waits_for_a_replica_that_is_busy_with_a_block()
    {
        FakeTimeProvider time = new(_world.Time.GetUtcNow());
        using LedgerReplica busy = new(Victim.Journal, new LedgerFounding(_world.Genesis, new FakeBls()), new NetworkClock(time));
        await busy.TakeTurnAsync(Cancel);
        PayUntil(height: 1);

        Task write = busy.RequireKnownBlocksAsync(Cancel), read = busy.RequireCaughtUpAsync(Cancel);
        time.Advance(TimeSpan.FromSeconds(10));

        await Assert.ThrowsAsync<LedgerBehindException>(() => read);
        Assert.False(write.IsCompleted);
        await busy.TakeTurnAsync(Cancel);
        await write;
    }

    private static List<Decision> DecisionsIn(byte[] body) =>
        [.. MessageFormat.ReadAll(body, ConsensusLimits.BatchItems).Cast<Decision>()];

    private void PayUntil(ulong height)
    {
        Victim.Pays = true;
        _world.RunUntil($"block {height} is decided", limitMs: 20_000, () => Head >= height);
    }

    private SignedTransaction Burn(int stranger, int nonce) => new TransactionBuilder().Add(new BurnWal(1))
        .Sign(NetworkId.Of(_world.Genesis), Cast.Stranger(stranger), (ulong)nonce, new Epoch(2));

    /// <summary>Serves the victim's consensus routes with a frozen clock.</summary>
    private async Task<WebApplication> ServeAsync(FakeTimeProvider? time = null)
    {
        time ??= new();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseTestServer();
        builder.Logging.ClearProviders();
        WebApplication node = builder.Build();
        node.MapConsensusApi(Victim.Node, Process.CreateInbox(time), time);
        await node.StartAsync(Cancel);
        return node;
    }

    private async Task<byte[]> FetchAsync(HttpClient http, ulong from, SimulatedOperator? asker)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, $"/v1/consensus/decisions/{from}?wait=true");
        Identify(request, asker, PeerCredential.BodyOfFetch(from));
        using HttpResponseMessage response = await http.SendAsync(request, Cancel);
        return await response.Content.ReadAsByteArrayAsync(Cancel);
    }

    private async Task<HttpStatusCode> PostAsync(HttpClient http, Task finish, SimulatedOperator? sender)
    {
        byte[] body = TransactionForwarder.Frame(Burn(0, nonce: 0));
        using HttpRequestMessage request = new(HttpMethod.Post, "/v1/consensus/transactions") { Content = new LateContent(body, finish) };
        Identify(request, sender, body);
        using HttpResponseMessage response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancel);
        return response.StatusCode;
    }

    private void Identify(HttpRequestMessage request, SimulatedOperator? member, byte[] body)
    {
        if (member is null)
            return;
        (ObjectId from, ObjectId to) = (member.Id.ToObjectId(), Victim.Id.ToObjectId());
        string credential = PeerCredential.Create(NetworkId.Of(_world.Genesis), from, to, member.Node.Account, body);
        request.Headers.Add(PeerCredential.Header, credential);
    }

    private sealed class LateContent(byte[] body, Task finish) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await finish;
            await stream.WriteAsync(body);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = body.Length;
            return true;
        }
    }
}
