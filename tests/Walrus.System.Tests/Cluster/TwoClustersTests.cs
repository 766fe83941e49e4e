using System.Globalization;
using System.Net;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;

namespace Walrus.System.Tests.Cluster;

/// <summary>
/// Tests a node of a second cluster, which has only the genesis file and HTTP access to the first. The node joins the committee, serves
/// shards, goes offline and comes back (interfaces 7.5).
/// </summary>
[Suite(Suite.Deployments)]
public sealed class TwoClustersTests : IDisposable
{
    private const string Far = "far-0";
    private const int NearNodes = 4;
    private const int Shards = 100;
    private const ulong Wal = 1_000_000_000;

    // This stake earns about a sixth of the shards, which is fewer than the network can lose.
    private const ulong Stake = 300_000_000_000_000_000;

    private readonly TemporaryFolder _near = new();
    private readonly TemporaryFolder _far = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly int _farPort = FreePorts.Take();

    [Fact]
    public async Task A_node_of_another_cluster_joins_the_committee_and_catches_up_after_a_restart()
    {
        await using ServerProcessHandle near =
            await ServerProcessHandle.StartAsync(_ports, _near.Path, "--nodes", $"{NearNodes}", "--shards", $"{Shards}");
        LedgerClient ledger = new(near.Gateway);
        Genesis genesis = await ledger.GetGenesisAsync();
        await File.WriteAllBytesAsync(GenesisFile, BcsFormat.ToBytes(genesis));
        byte[] before = Bytes(1);
        BlobId stored = (await new WalrusTestClient(near.Gateway).StoreAsync(before, epochs: 20)).BlobId;

        ServerProcessHandle far = await StartFarAsync();
        await JoinAsync(ledger, NetworkId.Of(genesis));
        await AdvanceAsync(near, epochs: 2);
        LedgerMember member = Assert.Single((await ledger.GetInfoAsync()).Members, static node => node.Name == Far);
        Assert.NotEmpty(member.Shards);
        await Until("the far node holds the first blob", async () => await HoldsAsync(stored, member.Shards));

        byte[] after = Bytes(2);
        BlobId second = (await new WalrusTestClient(near.Gateway).StoreAsync(after, epochs: 20)).BlobId;
        await Until("the far node holds the second blob", async () => await HoldsAsync(second, member.Shards));

        await far.DisposeAsync();
        Assert.Equal(before, await new WalrusTestClient(near.Gateway).ReadAsync(stored));
        BlobId missed = (await new WalrusTestClient(near.Gateway).StoreAsync(Bytes(3), epochs: 20)).BlobId;
        // The node is not a member of the first cluster, so that cluster must contact it only over HTTP.
        Assert.DoesNotContain(near.Output, static line => line.Contains("address message", StringComparison.OrdinalIgnoreCase));
        await using ServerProcessHandle again = await StartFarAsync();
        await Until("the far node holds the blob that it missed", async () => await HoldsAsync(missed, member.Shards));
        Assert.Equal(after, await new WalrusTestClient(near.Gateway).ReadAsync(second));
    }

    public void Dispose()
    {
        _near.Dispose();
        _far.Dispose();
    }

    private string GenesisFile => Path.Combine(_far.Path, "genesis.bin");

    private string FarKeys => Path.Combine(_far.Path, "keys");

    private Uri FarUrl => new($"http://127.0.0.1:{_farPort}");

    private Task<ServerProcessHandle> StartFarAsync() => ServerProcessHandle.StartAsync(
        [
            "--roles", "node", "--node-name", Far, "--public-url", FarUrl.ToString().TrimEnd('/'),
            "--node-base-port", $"{_farPort - NearNodes}",
            "--ledger", $"http://127.0.0.1:{_ports.Gateway}", "--genesis", GenesisFile, "--data", _far.Path, "--dev", "true",
        ],
        environment: null);

    /// <summary>Registers the node with its own account, and stakes with it from the development account.</summary>
    private async Task JoinAsync(LedgerClient ledger, NetworkId network)
    {
        KeyRing keys = new(FarKeys, seed: null);
        using Ed25519Account operatorAccount = keys.Account(Far);
        BlsSecretKey protocol = keys.Protocol(Far);
        using Ed25519Account holder = new KeyRing(Path.Combine(_near.Path, "keys"), seed: null).Account(NetworkFounder.DevelopmentAccount);
        await SubmitAsync(ledger, network, holder, new TransferWal(operatorAccount.Address, Wal));
        Epoch epoch = (await ledger.GetInfoAsync()).Epoch;
        TransactionEffects registered = await SubmitAsync(ledger, network, operatorAccount, new RegisterNode(
            new NodeProfile(Far, FarUrl.ToString().TrimEnd('/'), ReadOnlyMemory<byte>.Empty, NodeMetadata.Empty),
            protocol.PublicKey,
            ProofOfPossession.Prove(protocol, epoch, operatorAccount.Address).Bytes,
            CommissionBp: 0,
            new NodeVotes(GenesisDefaults.StoragePrice, GenesisDefaults.WritePrice, GenesisDefaults.ReadPrice, 1UL << 40)));
        ObjectId node = registered.Events.Select(static item => item.Body).OfType<Walrus.Ledger.Events.NodeRegistered>().Single().Node;
        await SubmitAsync(ledger, network, holder, new StakeWal(node, Stake));
    }

    private static async Task<TransactionEffects> SubmitAsync(
        LedgerClient ledger, NetworkId network, Ed25519Account account, Command command)
    {
        LedgerInfo info = await ledger.GetInfoAsync();
        ulong nonce = await NonceAsync(ledger, account.Address);
        TransactionEffects effects =
            await ledger.SubmitAsync(new TransactionBuilder().Add(command).Sign(network, account, nonce, info.Epoch.Plus(1)));
        Assert.Null(effects.Status.AbortReason);
        return effects;
    }

    private static async Task<ulong> NonceAsync(LedgerClient ledger, Address address)
    {
        try
        {
            return (await ledger.GetAccountAsync(address)).Nonce;
        }
        catch (LedgerApiException ex) when (ex.Code == HttpStatusCode.NotFound)
        {
            return 0;
        }
    }

    private static async Task AdvanceAsync(ServerProcessHandle near, int epochs)
    {
        using HttpResponseMessage answer =
            await near.Gateway.PostAsJsonAsync(new Uri("/dev/v1/clock/advance", UriKind.Relative), new { epochs });
        string body = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, $"{answer.StatusCode} {body}");
    }

    /// <summary>Returns whether the node holds both slivers of every pair that is assigned to its shards.</summary>
    private async Task<bool> HoldsAsync(BlobId blob, IReadOnlyCollection<ShardIndex> shards)
    {
        using HttpClient http = new() { BaseAddress = FarUrl };
        RedStuffParameters parameters = new(Shards);
        foreach (ShardIndex shard in shards)
        {
            int pair = parameters.PairOf(shard, blob).Value;
            foreach (string axis in new[] { "primary", "secondary" })
            {
                Uri status =
                    new(string.Create(CultureInfo.InvariantCulture, $"/v1/blobs/{blob}/slivers/{pair}/{axis}/status"), UriKind.Relative);
                // The node rejects requests for its new shards until its copy of the ledger has reached the new epoch.
                using HttpResponseMessage answer = await http.GetAsync(status);
                if (!answer.IsSuccessStatusCode || !(await answer.Content.ReadAsStringAsync()).Contains("stored", StringComparison.Ordinal))
                    return false;
            }
        }

        return true;
    }

    private static byte[] Bytes(int seed)
    {
        byte[] bytes = new byte[50_000];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }
}
