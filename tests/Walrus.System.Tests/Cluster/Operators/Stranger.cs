using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;

namespace Walrus.System.Tests.Cluster.Operators;

/// <summary>Simulates an attacker who has some WAL and can reach the node ports of the test's own operators.</summary>
internal sealed class Stranger : IDisposable
{
    public const ulong Wal = 1_000_000_000;

    private const int Flood = 2048, Polls = 600, AddedPolls = 60, DustNodes = 9;
    private static readonly NodeVotes Votes = new(StoragePrice: 100, WritePrice: 2000, ReadPrice: 0, NodeCapacity: 1L << 40);

    private readonly OperatorNetwork _network;
    private readonly KeyRing _keys = new(folder: null, seed: 23);
    private readonly HttpClient _nodes;
    private readonly Ed25519Account _pairings, _bytes, _dust;
    private readonly Ed25519Account[] _gaps;

    // Signed transactions are cached, because the attacker shares the CPU with the operators.
    private readonly ConcurrentDictionary<(Ed25519Account Account, ulong Nonce, Epoch Expiry), byte[]> _signed = [];

    [SuppressMessage("Security", "CA5359", Justification = "A stranger does not care whose node answers.")]
    public Stranger(OperatorNetwork network)
    {
        _network = network;
        SocketsHttpHandler sockets = network.Client.CreateHandler();
        sockets.SslOptions.RemoteCertificateValidationCallback = static (_, _, _, _) => true;
        // Searching the system's certificate store for each of 2,400 connections would starve the operators of CPU for minutes.
        sockets.SslOptions.CertificateChainPolicy = NetworkKey.CreateOfflinePolicy();
        _nodes = new HttpClient(sockets);
        (_pairings, _bytes, _dust) = (_keys.Account("pairings"), _keys.Account("bytes"), _keys.Account("dust"));
        _gaps = [.. Enumerable.Range(0, 4).Select(index => _keys.Account($"gap-{index}"))];
    }

    /// <summary>The ledger client of an operator that stays online.</summary>
    private LedgerClient Ledger => _network.Operators[0].Ledger;

    /// <summary>
    /// Funds the attacker with this many WAL. The accounts that register tiny stakes and send nonce gaps get a few WAL, and the two
    /// flooding accounts share the rest equally.
    /// </summary>
    public Task FundAsync(Ed25519Account payer, ulong wal)
    {
        TransactionBuilder payments = new TransactionBuilder().Add(new TransferWal(_dust.Address, (DustNodes + 1) * Wal));
        Array.ForEach(_gaps, gap => payments.Add(new TransferWal(gap.Address, Wal)));
        ulong half = (wal - DustNodes - 1 - 4) * Wal / 2;
        payments.Add(new TransferWal(_pairings.Address, half)).Add(new TransferWal(_bytes.Address, half));
        return new AccountClient(Ledger, payer).SubmitAsync(payments);
    }

    /// <summary>Returns the WAL that remain in the two flooding accounts.</summary>
    public async Task<double> GetBalanceAsync() =>
        (double)((await Ledger.GetAccountAsync(_pairings.Address)).Balance + (await Ledger.GetAccountAsync(_bytes.Address)).Balance) / Wal;

    /// <summary>Registers nine nodes that never run, and stakes 1 WAL with each.</summary>
    public async Task RegisterDustAsync()
    {
        Epoch epoch = (await Ledger.GetInfoAsync()).Epoch;
        TransactionBuilder commands = new();
        foreach (string name in Enumerable.Range(0, DustNodes).Select(static index => $"dust-{index}"))
        {
            ReadOnlyMemory<byte> proof = ProofOfPossession.Prove(_keys.Protocol(name), epoch, _dust.Address).Bytes;
            commands.Add(Register(name, proof), out ObjectArgument node).Add(new StakeWal(node, Wal));
        }

        await new AccountClient(Ledger, _dust).SubmitAsync(commands);
    }

    /// <summary>
    /// Floods all nodes until canceled. Each forged registration offers the specified fee, and each large one 40 times as much.
    /// </summary>
    public Task RunAsync(ulong maxFee, CancellationToken ending)
    {
        ReadOnlyMemory<byte> wrong = ProofOfPossession.Prove(_keys.Protocol("other"), new Epoch(0), _dust.Address).Bytes;
        RegisterNode forged = Register("forged", wrong), large = Register("large", wrong, new string('x', 120_000));
        return Task.WhenAll(
        [
            .. _gaps.Select(gap => RepeatAsync(() => SendAsync(gap, ahead: 1, Flood, new BurnWal(1), maxFee: null), ending)),
            RepeatAsync(() => SendAsync(_pairings, ahead: 0, Flood, forged, maxFee), ending),
            RepeatAsync(() => SendAsync(_bytes, ahead: 0, count: 30, large, 40 * maxFee), ending),
            .. _network.Operators.Select(each => HoldPollsAsync(each, ending)),
        ]);
    }

    public void Dispose()
    {
        _nodes.Dispose();
        Array.ForEach([_pairings, _bytes, _dust, .. _gaps], static account => account.Dispose());
    }

    /// <summary>Repeats a step every nine seconds, because the transaction pool drops a forwarded transaction after ten.</summary>
    private static async Task RepeatAsync(Func<Task> step, CancellationToken ending)
    {
        using PeriodicTimer pace = new(TimeSpan.FromSeconds(9));
        do
            await step();
        while (await pace.WaitForNextTickAsync(CancellationToken.None) && !ending.IsCancellationRequested);
    }

    /// <summary>Awaits a request and ignores failures, because a node may be down or may reject it.</summary>
    private static async Task TryAsync(Task<HttpResponseMessage> request)
    {
        await ((Task)request).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (request.IsCompletedSuccessfully)
            (await request).Dispose();
    }

    private RegisterNode Register(string name, ReadOnlyMemory<byte> proof, string description = "") => new(
        new NodeProfile(name, $"http://{name}.invalid", default, new NodeMetadata("", "", description, BlobAttributes.Empty)),
        _keys.Protocol(name).PublicKey,
        proof,
        CommissionBp: 0,
        Votes);

    private async Task SendAsync(Ed25519Account account, ulong ahead, int count, Command command, ulong? maxFee)
    {
        LedgerInfo info = await Ledger.GetInfoAsync();
        ulong first = (await Ledger.GetAccountAsync(account.Address)).Nonce + ahead;
        TransactionBuilder commands = new TransactionBuilder { MaxFee = maxFee }.Add(command);
        foreach (int[] batch in Enumerable.Range(0, count).Chunk(256))
        {
            BcsWriter body = new();
            foreach (int index in batch)
                body.Bytes(_signed.GetOrAdd((account, first + (ulong)index, info.Epoch.Plus(1)), Sign));
            await Task.WhenAll(_network.Operators.Select(async each =>
            {
                using ReadOnlyMemoryContent content = new(body.Written);
                await TryAsync(_nodes.PostAsync(new Uri($"{each.NodeUrl}/v1/consensus/transactions"), content));
            }));
        }

        byte[] Sign((Ed25519Account Account, ulong Nonce, Epoch Expiry) place) =>
            commands.Sign(new NetworkId(info.NetworkId), account, place.Nonce, place.Expiry).ToBytes();
    }

    /// <summary>
    /// Sends polls to a node, and adds more in each round. Nodes do not limit TLS handshakes (see the threat model), so opening
    /// all connections at once can make operators that share two cores with the attacker miss a challenge.
    /// </summary>
    private Task HoldPollsAsync(OperatorHost at, CancellationToken ending)
    {
        int polls = 0;
        return RepeatAsync(PollAsync, ending);

        async Task PollAsync()
        {
            polls = Math.Min(polls + AddedPolls, Polls);
            LedgerInfo info = await Ledger.GetInfoAsync(CancellationToken.None);
            Uri next = new($"{at.NodeUrl}/v1/consensus/decisions/{info.HeadHeight + 1}?wait=true");
            await Task.WhenAll(Enumerable.Range(0, polls).Select(_ => TryAsync(_nodes.GetAsync(next, ending))));
        }
    }
}
