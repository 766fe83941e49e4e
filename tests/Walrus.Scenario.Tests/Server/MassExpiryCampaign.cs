using System.Diagnostics;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;
using Walrus.Support.Ledgers;

namespace Walrus.Scenario.Tests.Server;

[Suite(Suite.Scale)]
public sealed class MassExpiryCampaign
{
    private const int Blobs = 1_500_000;
    private const int BlobsPerTransaction = TransactionLimits.MaxCommands / 2;

    [Fact]
    public async Task Stores_continue_while_one_and_a_half_million_blobs_expire_in_a_small_heap()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        Dictionary<string, string> heap = new() { ["DOTNET_GCHeapHardLimit"] = $"{768 << 20:x}" };
        IEnumerable<string> arguments = ServerProcessHandle.Arguments(ports, data.Path, "--nodes", "4", "--shards", "10", "--epoch", "24h");
        await using ServerProcessHandle server = await ServerProcessHandle.StartAsync(arguments, heap, ports.Gateway);
        server.Gateway.Timeout = TimeSpan.FromMinutes(20);
        WalrusTestClient client = new(server.Gateway);
        await client.StoreAsync(new byte[1], epochs: 5);
        using Ed25519Account payer = new KeyRing(Path.Combine(data.Path, "keys"), seed: null).Account(NetworkFounder.DevelopmentAccount);
        await RegisterAsync(new LedgerClient(server.Gateway), payer);

        // The second epoch cannot end before all blobs have been removed.
        Stopwatch expiry = Stopwatch.StartNew();
        Task advancing = DevelopmentControls.AdvanceAsync(server.Gateway, epochs: 2);
        List<TimeSpan> waits = [];
        while (!advancing.IsCompleted)
        {
            long started = Stopwatch.GetTimestamp();
            await client.StoreAsync(BitConverter.GetBytes(waits.Count), epochs: 5);
            waits.Add(Stopwatch.GetElapsedTime(started));
        }

        await advancing;
        Assert.DoesNotContain(server.Output, static line => line.Contains(nameof(OutOfMemoryException), StringComparison.Ordinal));
        Timing.Report($"the slowest of {waits.Count} stores", waits.Max(), TimeSpan.FromSeconds(2));
        Timing.Report("two epochs, with the expiry", expiry.Elapsed, TimeSpan.FromMinutes(5));
    }

    private static async Task RegisterAsync(LedgerClient ledger, Ed25519Account payer)
    {
        NetworkId network = NetworkId.Of(await ledger.GetGenesisAsync());
        ulong nonce = (await ledger.GetAccountAsync(payer.Address)).Nonce;
        foreach (int[][] wave in Enumerable.Range(0, Blobs).Chunk(BlobsPerTransaction).Chunk(32))
        {
            TransactionEffects[] results = await Task.WhenAll(wave.Select(roots => ledger.SubmitAsync(Sign(roots))));
            Assert.All(results, static effects => Assert.Equal(TransactionStatus.Ok, effects.Status));
        }

        SignedTransaction Sign(int[] roots) =>
            payer.Sign(new Transaction(network, payer.Address, nonce++, new Epoch(2), roots.SelectMany(CreateRegistration)));
    }

    private static Command[] CreateRegistration(int root, int index) =>
    [
        new ReserveSpace(8000, EpochsAhead: 1),
        new RegisterBlob(ObjectArgument.Created((ushort)(2 * index)), Make.Blob((ulong)root, 1), Make.Bytes((ulong)root), 1, 1, true),
    ];
}
