using System.Diagnostics;
using System.Security.Cryptography;
using Walrus.Client.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;

namespace Walrus.System.Tests.Cluster.Operators;

/// <summary>
/// Compares four operators of this release with four of 1.6.0. The same load alternates between the two networks, so that background
/// activity affects both equally.
/// </summary>
[Suite(Suite.Strangers)]
[Needs(Tool.Hosts, Tool.SlowLinks)]
public sealed class ThroughputCampaign(ITestOutputHelper output)
{
    // Both releases speed up for three or four rounds while the JIT compiles their code. Six warm-up rounds leave a margin.
    private const int Accounts = 1000, EachInRound = 4, WarmUpRounds = 6, Rounds = 5, LoneInRound = 12;

    [Fact]
    public async Task Every_transfer_succeeds_while_throughput_is_compared_with_release_1_6()
    {
        await using OperatorNetwork current = await OperatorNetwork.CreateAsync(output), old = await OperatorNetwork.CreateAsync(output);
        Load[] loads = [await Load.StartAsync(current, Release.Current), await Load.StartAsync(old, await Release.BuildPreviousAsync())];
        await MeasureInTurnsAsync(loads, WarmUpRounds);
        foreach (int roundTripMs in new[] { 0, 100 })
        {
            // Setting any delay, even zero, routes a link through two extra processes.
            TimeSpan delay = TimeSpan.FromMilliseconds(roundTripMs) / 4;
            if (roundTripMs > 0)
                await Task.WhenAll(current.Hosts.Hosts.Concat(old.Hosts.Hosts).Select(host => host.SetDelayAsync(delay)));
            List<(Figures Now, Figures Then)> rounds = await MeasureInTurnsAsync(loads, Rounds);

            Report("the time for all transfers", static figures => 1 / figures.PerSecond);
            Report("processor time for a transfer", static figures => figures.ProcessorMs);
            Report("a lone transfer", static figures => figures.TransferMs);
            Report("a lone store", static figures => figures.StoreMs);

            void Report(string what, Func<Figures, double> time) => Timing.Report(
                $"{what} at {roundTripMs} ms, against 1.6", Median(rounds.Select(round => time(round.Now) / time(round.Then))), target: 1);
        }
    }

    /// <summary>Measures both releases and alternates which goes first, because the machine's speed varies over time.</summary>
    private static async Task<List<(Figures Now, Figures Then)>> MeasureInTurnsAsync(Load[] loads, int count)
    {
        List<(Figures, Figures)> rounds = [];
        while (rounds.Count < count)
        {
            int first = rounds.Count % 2;
            Figures earlier = await loads[first].MeasureAsync(), later = await loads[1 - first].MeasureAsync();
            rounds.Add(first == 0 ? (earlier, later) : (later, earlier));
        }

        return rounds;
    }

    private static double Median(IEnumerable<double> values) => values.Order().ElementAt(values.Count() / 2);

    private sealed record Figures(double PerSecond, double LoadedMs, double ProcessorMs, double TransferMs, double StoreMs);

    /// <summary>A set of accounts, spread over the four gateways, that each send one transfer at a time.</summary>
    private sealed class Load(OperatorNetwork network, Ed25519Account[] accounts, LedgerInfo info)
    {
        private readonly ulong[] _nonces = new ulong[accounts.Length];

        public static async Task<Load> StartAsync(OperatorNetwork network, Release release)
        {
            await network.FoundAsync(operators: 4, epoch: "1h", release);
            OperatorHost first = network.Operators[0];
            await network.UntilAsync("the network stores", async () => await new BlobLoad(network).TryStoreAsync(first) is null);
            KeyRing keys = new(folder: null, seed: 7);
            Ed25519Account[] accounts = [.. Enumerable.Range(0, Accounts).Select(index => keys.Account($"{index}"))];
            using Ed25519Account payer = first.LoadGatewayAccount();
            foreach (Ed25519Account[] some in accounts.Chunk(TransactionLimits.MaxCommands))
            {
                TransactionBuilder payments = new();
                Array.ForEach(some, account => payments.Add(new TransferWal(account.Address, Stranger.Wal)));
                await new AccountClient(first.Ledger, payer).SubmitAsync(payments);
            }

            return new Load(network, accounts, await first.Ledger.GetInfoAsync());
        }

        public async Task<Figures> MeasureAsync()
        {
            double transfer = await TimeAloneAsync(at => SendAsync(at, Sign(at)));
            double store = await TimeAloneAsync(at => network.Operators[at].Blobs.StoreAsync(RandomNumberGenerator.GetBytes(1000)));

            SignedTransaction[][] signed = [.. Enumerable.Range(0, Accounts).Select(SignRound)];
            TimeSpan processor = await GetProcessorTimeAsync();
            long began = Stopwatch.GetTimestamp();
            double[] sendersMs = await Task.WhenAll(signed.Select((own, account) => TimeAsync(() => SendAsync(account, own))));
            double perSecond = Accounts * EachInRound / Stopwatch.GetElapsedTime(began).TotalSeconds;
            double processorMs = (await GetProcessorTimeAsync() - processor).TotalMilliseconds / (Accounts * EachInRound);

            Figures figures = new(perSecond, Median(sendersMs) / EachInRound, processorMs, transfer, store);
            network.Note($"{(network.Operators[0].Release == Release.Current ? "This release" : "Release 1.6")}: {perSecond:F0} a second "
                + $"at {figures.LoadedMs:F0} ms and {processorMs:F2} ms of processor; alone {transfer:F0} ms, a store {store:F0} ms.");
            return figures;
        }

        private static async Task<double> TimeAsync(Func<Task> work)
        {
            long began = Stopwatch.GetTimestamp();
            await work();
            return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
        }

        /// <summary>
        /// Returns the median time of sequential requests. They rotate among the operators, because the proposer's gateway saves a round
        /// trip and the proposer changes only every few seconds.
        /// </summary>
        private async Task<double> TimeAloneAsync(Func<int, Task> work)
        {
            List<double> times = [];
            while (times.Count < LoneInRound)
                times.Add(await TimeAsync(() => work(times.Count % network.Operators.Count)));
            return Median(times);
        }

        private SignedTransaction[] SignRound(int account) => [.. Enumerable.Range(0, EachInRound).Select(_ => Sign(account))];

        private SignedTransaction Sign(int account) => new TransactionBuilder().Add(new TransferWal(accounts[account ^ 1].Address, 1))
            .Sign(new NetworkId(info.NetworkId), accounts[account], _nonces[account]++, info.Epoch.Plus(1));

        private async Task SendAsync(int account, params SignedTransaction[] transactions)
        {
            foreach (SignedTransaction signed in transactions)
                await Until("a transfer is answered", () => TrySendAsync(network.Operators[account % network.Operators.Count], signed));
        }

        /// <summary>
        /// Submits a transaction. Returns false if an overloaded gateway reports an unknown outcome, so it must be resent.
        /// </summary>
        private static async Task<bool> TrySendAsync(OperatorHost at, SignedTransaction signed)
        {
            try
            {
                Assert.True((await at.Ledger.SubmitAsync(signed)).Status.IsOk);
                return true;
            }
            catch (LedgerApiException ex) when (ex.Reason == "OUTCOME_UNKNOWN")
            {
                return false;
            }
        }

        private async Task<TimeSpan> GetProcessorTimeAsync() =>
            (await Task.WhenAll(network.Operators.Select(static each => each.Service!.GetProcessorTimeAsync())))
                .Aggregate(static (sum, each) => sum + each);
    }
}
