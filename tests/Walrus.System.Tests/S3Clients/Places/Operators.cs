using Amazon.Runtime;
using Amazon.S3;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Events;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Transactions;

namespace Walrus.System.Tests.S3Clients.Places;

/// <summary>An S3 server that hosts no storage nodes and has only its own key.</summary>
internal sealed record S3Host(string Folder, ServerProcessHandle Process, AmazonS3Client Sdk)
{
    public string KeyFile => Path.Combine(Folder, "keys", "buckets.key");

    public Ed25519Account OpenAccount() => Ed25519Account.FromSeed(new KeyRing(Path.Combine(Folder, "keys"), seed: null).Buckets());

    public Task<CommandRun> RunAsync(params string[] arguments) => CommandRun.OfAsync(["s3", .. arguments, "--data", Folder]);
}

/// <summary>
/// A network with a founder that orders the ledger, and three operators that have joined it and hold most of the shards. Each is a separate
/// process with its own folder and keys. They share only the genesis and communicate over HTTP.
/// </summary>
internal sealed class Operators : IAsyncDisposable
{
    public const ulong Wal = 1_000_000_000;

    private const int FoundersNodes = 4, Shards = 40;

    private readonly TemporaryFolder _folder = new();
    private readonly ServerPorts _ports = ServerPorts.Find();
    private readonly List<ServerProcessHandle> _processes = [];

    public LedgerClient Ledger => new(_processes[0].Gateway);

    public string GenesisFile => PathOf("genesis.bin");

    private string[] Following => ["--ledger", $"http://127.0.0.1:{_ports.Gateway}", "--genesis", GenesisFile, "--dev", "true"];

    public string PathOf(string name) => Path.Combine(_folder.Path, name);

    public async Task StartAsync()
    {
        _processes.Add(await ServerProcessHandle.StartAsync(
            _ports, PathOf("founder"), "--roles", "node,gateway", "--nodes", $"{FoundersNodes}", "--shards", $"{Shards}"));
        await File.WriteAllBytesAsync(GenesisFile, BcsFormat.ToBytes(await Ledger.GetGenesisAsync()));
        string[] names = ["north", "east", "west"];
        foreach (string name in names)
            await JoinAsync(name);

        await AdvanceAsync(epochs: 2);
        LedgerInfo info = await Ledger.GetInfoAsync();
        Assert.InRange(
            info.Members.Where(member => names.Contains(member.Name)).Sum(static member => member.Shards.Length), Shards / 2, Shards);
    }

    public async Task AdvanceAsync(int epochs)
    {
        using HttpResponseMessage answer = await _processes[0].Gateway.PostAsJsonAsync("/dev/v1/clock/advance", new { epochs });
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    /// <summary>
    /// Starts an S3 server in an empty folder, with a copy of the specified key or a new key. Its account is not funded automatically.
    /// </summary>
    public async Task<S3Host> StartS3Async(string name, string? keyFile = null)
    {
        (string folder, int port) = (PathOf(name), FreePorts.Take());
        if (keyFile is not null)
            File.Copy(keyFile, Path.Combine(Directory.CreateDirectory(Path.Combine(folder, "keys")).FullName, "buckets.key"));
        _processes.Add(
            await ServerProcessHandle.StartAsync(["--roles", "s3", "--s3-port", $"{port}", "--data", folder, .. Following], null));

        var variables = File.ReadLines(Path.Combine(folder, "s3.env")).Select(static line => line.Split('=', 2))
            .ToDictionary(static pair => pair[0], static pair => pair[1]);
        AmazonS3Config settings = new()
        {
            ServiceURL = $"http://127.0.0.1:{port}",
            AuthenticationRegion = "us-east-1",
            DefaultConfigurationMode = DefaultConfigurationMode.Standard,
            ForcePathStyle = true,
        };
        return new S3Host(folder, _processes[^1], new(variables["AWS_ACCESS_KEY_ID"], variables["AWS_SECRET_ACCESS_KEY"], settings));
    }

    public async Task FundAsync(Address account, ulong amount)
    {
        using Ed25519Account sponsor = OpenSponsor();
        await SubmitAsync(sponsor, new TransferWal(account, amount));
    }

    public Task<TransactionEffects> SubmitAsync(Ed25519Account sender, Command command) =>
        new AccountClient(Ledger, sender).SubmitAsync(new TransactionBuilder().Add(command));

    /// <summary>Registers a node that the specified account owns, and returns the node's id.</summary>
    public async Task<ObjectId> RegisterAsync(Ed25519Account owner, KeyRing keys, string name, int port)
    {
        Epoch epoch = (await Ledger.GetInfoAsync()).Epoch;
        TransactionEffects effects = await SubmitAsync(owner, new RegisterNode(
            new NodeProfile(name, $"http://127.0.0.1:{port}", ReadOnlyMemory<byte>.Empty, NodeMetadata.Empty),
            keys.Protocol(name).PublicKey,
            ProofOfPossession.Prove(keys.Protocol(name), epoch, owner.Address).Bytes, CommissionBp: 0,
            new NodeVotes(GenesisDefaults.StoragePrice, GenesisDefaults.WritePrice, GenesisDefaults.ReadPrice, 1UL << 40)));
        return effects.Events.Select(static item => item.Body).OfType<NodeRegistered>().Single().Node;
    }

    public async Task StopAllAsync()
    {
        foreach (ServerProcessHandle process in _processes)
            await process.DisposeAsync();
        _processes.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (string line in _processes.SelectMany(
            static process => process.Output.SkipWhile(static line => line != "ready").Skip(1).Take(40)))
            TestContext.Current.TestOutputHelper!.WriteLine(line);
        await StopAllAsync();
        _folder.Dispose();
    }

    private Ed25519Account OpenSponsor() =>
        new KeyRing(Path.Combine(PathOf("founder"), "keys"), seed: null).Account(NetworkFounder.DevelopmentAccount);

    private async Task JoinAsync(string name)
    {
        int port = FreePorts.Take();
        _processes.Add(await ServerProcessHandle.StartAsync(
            [
                "--roles", "node", "--node-name", name, "--public-url", $"http://127.0.0.1:{port}", "--node-base-port",
                $"{port - FoundersNodes}",
                "--data", PathOf(name), .. Following,
            ],
            environment: null));

        const ulong Stake = 600_000_000 * Wal;
        KeyRing keys = new(Path.Combine(PathOf(name), "keys"), seed: null);
        using Ed25519Account owner = keys.Account(name);
        await FundAsync(owner.Address, Stake + Wal);
        await SubmitAsync(owner, new StakeWal(await RegisterAsync(owner, keys, name, port), Stake));
    }
}
