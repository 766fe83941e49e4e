using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Npgsql;
using Walrus.Client.Ledger;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Clusters;

namespace Walrus.System.Tests.Cluster;

/// <summary>
/// Tests two gateway processes that pay from one account. The test pauses a store request at a chosen step from outside the processes: a
/// table lock blocks its transaction in the orderer, and stalled links block its slivers.
/// </summary>
[Suite(Suite.Crashes)]
[Needs(Tool.Postgres, Tool.Shell)]
public sealed class SharedAccountTests(PostgresServer postgres, RedisServer redis, ITestOutputHelper output)
{
    private const int Stores = 100;

    private ServerCluster _cluster = null!;
    private int _blobs;

    private enum Step
    {
        /// <summary>The gateway has sent the registration, which reaches the ledger after the gateway is killed.</summary>
        Registering,

        /// <summary>The blob is registered, but no node has received it.</summary>
        Uploading,

        /// <summary>The gateway has sent the certificate, which reaches the ledger after the gateway is killed.</summary>
        Certifying,
    }

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Gateways_of_this_release_and_of_release_1_6_use_each_others_blob_grains()
    {
        ClusterPlan plan = new(Membership.Postgres, Nodes: 2, Shards: 10)
        {
            Server = await ReleasedServer.BuildAsync(ReleasedServer.Release16),
            SharesAccount = true,
            HasLinks = true,
            Epoch = TimeSpan.FromDays(1),
        };
        await using ServerCluster cluster = _cluster = await ServerCluster.StartAsync(plan, postgres, redis);
        cluster.Server = ClusterPlan.PresentServer;
        await cluster.StopGatewayAsync(1);
        await cluster.StartGatewayAsync(1);
        foreach (int host in Enumerable.Range(0, 2))
        {
            // The first store activates the grain at its own gateway. The second store then leads through that grain.
            byte[] blob = NewBlob();
            Created(await new Put(cluster.Gateway(host), blob).Answer);
            Created(await new Put(cluster.Gateway(1 - host), blob).Answer);

            cluster.SetLinks(LinkState.Silent);
            Put[] puts = await SendAsync(blob, count: 10, static index => index % 2);
            cluster.SetLinks(LinkState.Open);
            string[] responses = await Task.WhenAll(puts.Select(static put => put.Answer));
            Created(Assert.Single(responses.Distinct()));
        }
    }

    [Fact]
    public async Task Identical_uploads_are_charged_once_when_the_leading_gateway_is_killed_at_any_step()
    {
        ClusterPlan plan =
            new(Membership.Postgres, Nodes: 2, Shards: 10) { SharesAccount = true, HasLinks = true, Epoch = TimeSpan.FromDays(1) };
        await using ServerCluster cluster = _cluster = await ServerCluster.StartAsync(plan, postgres, redis);
        ulong price = await StoreDifferentBlobsAsync();
        ulong[] costs = await AssertOnePaymentAsync("no kill", price, gateway: 0, async blob =>
        {
            cluster.SetLinks(LinkState.Silent);
            Put[] puts = await SendAsync(blob, Stores, static index => index % 2);
            cluster.SetLinks(LinkState.Open);
            return puts;
        });

        // Only the store that paid knows the price, so the others that report it have shared its result.
        Assert.InRange(costs.Count(cost => cost == price), 2, Stores);
        foreach (Step step in Enum.GetValues<Step>())
        {
            int leader = (int)step % 2;
            await AssertOnePaymentAsync($"killed while {step}", price, 1 - leader, blob => KillLeaderAsync(blob, leader, step));
            if (step != Step.Certifying)
                await cluster.StartGatewayAsync(leader);
        }
    }

    /// <summary>
    /// Stores different blobs through both gateways concurrently, which must use each nonce once. Returns the price of one blob.
    /// </summary>
    private async Task<ulong> StoreDifferentBlobsAsync()
    {
        LedgerAccount before = await AccountAsync(0);
        string[] answers =
            await Task.WhenAll(Enumerable.Range(0, 24).Select(index => new Put(_cluster.Gateway(index % 2), NewBlob()).Answer));
        ulong price = Assert.Single(answers.Select(static answer => Created(answer).GetProperty("cost").GetUInt64()).Distinct());
        Assert.NotEqual(0ul, price);
        await Until(
            "every store is paid for",
            async () => before.Balance - (await AccountAsync(0)).Balance == price * (ulong)answers.Length);
        return price;
    }

    /// <summary>
    /// Returns the costs that the stores report. One that has stopped waiting for the grain finds the object on the ledger, and reports 0.
    /// </summary>
    private async Task<ulong[]> AssertOnePaymentAsync(string name, ulong price, int gateway, Func<byte[], Task<Put[]>> store)
    {
        long started = Stopwatch.GetTimestamp();
        byte[] blob = NewBlob();
        LedgerAccount before = await AccountAsync(gateway);
        string[] answers = await Task.WhenAll((await store(blob)).Select(static put => put.Answer));
        Assert.Equal(Stores, answers.Length);
        IEnumerable<string> unpriced =
            answers.Select(answer => answer.Replace($"\"cost\":{price}}}", "\"cost\":0}", StringComparison.Ordinal));
        JsonElement created = Created(Assert.Single(unpriced.Distinct())).GetProperty("blobObject");
        LedgerAccount after = await AccountAsync(gateway);
        Assert.Equal(created.GetProperty("id").GetString(), Assert.Single(after.Objects.Except(before.Objects)).Id.ToString());
        Assert.Equal(price, before.Balance - after.Balance);
        Assert.Equal(
            blob,
            await _cluster.Gateway(gateway)
                .GetByteArrayAsync(new Uri($"/v1/blobs/{created.GetProperty("blobId")}", UriKind.Relative), Test));
        output.WriteLine($"{name}: {Stores} answers, one object, one payment, {Stopwatch.GetElapsedTime(started).TotalSeconds:F1} s");
        return [.. answers.Select(static answer => Created(answer).GetProperty("cost").GetUInt64())];
    }

    /// <summary>Spreads the requests over both gateways and kills the leading gateway, whose clients then retry at the other.</summary>
    private async Task<Put[]> KillLeaderAsync(byte[] blob, int leader, Step step)
    {
        ulong balance = (await AccountAsync(leader)).Balance;
        await using NpgsqlConnection journal = new(_cluster.Database + ";Pooling=false");
        await journal.OpenAsync(Test);
        _cluster.SetLinks(LinkState.Silent);
        if (step == Step.Registering)
            await LockAsync(journal);
        Put[] lost = await SendAsync(blob, Stores / 2, _ => leader);
        await Until(
            "the leader has reached the step",
            async () => step == Step.Registering ? await HoldsBlockAsync(journal) : (await AccountAsync(leader)).Balance < balance);
        Put[] waiting = await SendAsync(blob, Stores / 2, _ => 1 - leader);
        if (step == Step.Certifying)
        {
            await LockAsync(journal);
            _cluster.SetLinks(LinkState.Open);
            await Until("the journal holds the block", () => HoldsBlockAsync(journal));
        }

        await _cluster.KillGatewayAsync(leader);
        foreach (Put put in lost)
            await Assert.ThrowsAsync<HttpRequestException>(() => put.Answer);
        Put[] retries = await SendAsync(blob, lost.Length, _ => 1 - leader);
        _cluster.SetLinks(LinkState.Resetting);
        _cluster.SetLinks(LinkState.Open);
        // Keep the journal locked until a successor can start, so that the successor races with the dead leader's transaction.
        await _cluster.GivenUpAfterAsync();
        return [.. waiting, .. retries];
    }

    private static async Task LockAsync(NpgsqlConnection journal)
    {
        await using NpgsqlCommand command = new("BEGIN; LOCK TABLE walrus_ledger.record IN SHARE MODE", journal);
        await command.ExecuteNonQueryAsync(Test);
    }

    private static async Task<bool> HoldsBlockAsync(NpgsqlConnection journal)
    {
        await using NpgsqlCommand command =
            new("SELECT EXISTS (SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid)))", journal);
        return await command.ExecuteScalarAsync(Test) is true;
    }

    /// <summary>Starts the uploads, and returns once the gateways have requested every request body.</summary>
    private async Task<Put[]> SendAsync(byte[] blob, int count, Func<int, int> gateway)
    {
        Put[] puts = [.. Enumerable.Range(0, count).Select(index => new Put(_cluster.Gateway(gateway(index)), blob))];
        foreach (Put put in puts)
            await await Task.WhenAny(put.Arrived, put.Answer);
        return puts;
    }

    private Task<LedgerAccount> AccountAsync(int gateway) =>
        new LedgerClient(_cluster.Gateway(gateway)).GetAccountAsync(_cluster.FirstAccount, null, 100, Test);

    private static JsonElement Created(string answer) => JsonElement.Parse(answer).GetProperty("newlyCreated");

    private byte[] NewBlob()
    {
        byte[] blob = new byte[4000];
        new Random(++_blobs).NextBytes(blob);
        return blob;
    }

    /// <summary>
    /// An upload that sends its body only after <c>100 Continue</c>, which shows that the gateway is handling the request.
    /// </summary>
    private sealed class Put : ByteArrayContent
    {
        private readonly TaskCompletionSource _arrived = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Put(HttpClient gateway, byte[] blob) : base(blob) => Answer = RunAsync(gateway);

        public Task Arrived => _arrived.Task;

        public Task<string> Answer { get; }

        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            _arrived.TrySetResult();
            return base.SerializeToStreamAsync(stream, context, cancellationToken);
        }

        private async Task<string> RunAsync(HttpClient gateway)
        {
            using HttpRequestMessage request =
                new(HttpMethod.Put, "/v1/blobs?epochs=5") { Content = this, Headers = { ExpectContinue = true } };
            using HttpResponseMessage response = await gateway.SendAsync(request, Test);
            string answer = await response.Content.ReadAsStringAsync(Test);
            Assert.True(response.IsSuccessStatusCode, answer);
            return answer;
        }
    }
}
