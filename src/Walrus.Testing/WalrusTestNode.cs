using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Gateway.Development;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Committees;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Contracts;
using Walrus.Storage.Slivers;

namespace Walrus.Testing;

/// <summary>A storage node of a test network.</summary>
public sealed class WalrusTestNode
{
    private const ulong StakingUnit = 1_000_000_000;

    private readonly WalrusNetwork _network;

    internal WalrusTestNode(WalrusNetwork network, int index) => (_network, Index) = (network, index);

    /// <summary>The node's index in the network. The nodes of the genesis come first.</summary>
    public int Index { get; }

    /// <summary>The node's sliver store.</summary>
    internal ISliverStore Store => _network.StoreOf(Index);

    /// <summary>Stops the node: it refuses connections and signs nothing.</summary>
    public Task StopAsync() => Control("stop").StopAsync(Index, CancellationToken.None);

    /// <summary>Restarts the node, which then catches up with the network.</summary>
    public Task StartAsync() => Control("start").StartAsync(Index, CancellationToken.None);

    /// <summary>Injects a fault into the node's stored data or its future responses.</summary>
    [OverloadResolutionPriority(1)]
    internal Task InjectAsync(NodeFault fault)
    {
        ArgumentNullException.ThrowIfNull(fault);
        if (fault.Kind == NodeFaultKind.Slow)
            _network.UseProductionDeadlines();
        return Control(fault.Name).InjectAsync(Index, fault, CancellationToken.None);
    }

    /// <summary>Makes the node fail until <see cref="HealAsync"/> is called.</summary>
    /// <param name="fault">The kind of failure.</param>
    /// <param name="rate">The fraction of slivers that are corrupted, or of responses that are wrong or slow, from 0 to 1.</param>
    public Task InjectAsync(TestFault fault, double rate = 1)
    {
        if (rate is not (>= 0 and <= 1))
            throw new ArgumentOutOfRangeException(nameof(rate), rate, "A rate is between 0 and 1.");
        return fault switch
        {
            TestFault.Kill => StopAsync(),
            TestFault.Partition => PartitionAsync(),
            TestFault.BitRot => SeededAsync(NodeFaultKind.BitRot),
            TestFault.Lie => SeededAsync(NodeFaultKind.Lie),
            TestFault.Slow => SeededAsync(NodeFaultKind.Slow),
            TestFault.Cheat => SeededAsync(NodeFaultKind.AnswerWrongly),
            _ => throw new ArgumentOutOfRangeException(nameof(fault)),
        };

        Task SeededAsync(NodeFaultKind kind) => InjectAsync(new NodeFault(kind, rate, _network.DrawSeed()));
    }

    /// <summary>Clears all of the node's faults and starts it. The node repairs damaged slivers as it finds them.</summary>
    public async Task HealAsync()
    {
        _network.Memory?.SetPartitioned(WalrusNetwork.UrlOf(Index), false);
        INodeControls controls = Control("heal");
        await controls.StartAsync(Index, CancellationToken.None);
        await controls.InjectAsync(Index, new NodeFault(NodeFaultKind.None), CancellationToken.None);
    }

    /// <summary>The services of the silo that hosts the node.</summary>
    public IServiceProvider Services => _network.ServicesOfNode(Index);

    /// <summary>Returns the node's report of its own state.</summary>
    internal Task<NodeReport> ReportAsync() =>
        _network.ServicesOfNode(Index).GetRequiredService<IGrainFactory>().GetGrain<INodeGrain>($"node-{Index}").ReportAsync();

    /// <summary>The name that the operator gave the node.</summary>
    public string Name => NetworkFounder.NodeName(Index);

    /// <summary>The node's id on the ledger.</summary>
    /// <exception cref="InvalidOperationException">The node has not registered.</exception>
    public ObjectId Id => _network.Ledger.Read(machine => machine.Nodes().FirstOrDefault(node => node.Name == Name))?.Id
        ?? throw new InvalidOperationException($"{Name} is not registered.");

    /// <summary>The number of shards that the node has in the current committee.</summary>
    public int Weight
    {
        get
        {
            ObjectId id = Id;
            return _network.Ledger.Read(machine => machine.CurrentCommittee.Find(id)?.Weight ?? 0);
        }
    }

    /// <summary>Registers a newcomer on the ledger, so that accounts can stake with it. It votes as a current member does.</summary>
    public Task RegisterAsync() => RegisterAsync(_network.Ledger.Read(
        static machine => machine.Nodes().First(node => machine.CurrentCommittee.Find(node.Id) is not null).Votes));

    /// <summary>Registers a newcomer with its own votes on prices and capacity.</summary>
    internal async Task RegisterAsync(NodeVotes votes, ushort commissionBp = 0)
    {
        using Ed25519Account account = _network.Keys.Account(Name);
        await _network.Holder.PayAsync(account.Address, StakingUnit);
        BlsSecretKey key = _network.Keys.Protocol(Name);
        Epoch epoch = _network.Ledger.Read(static machine => machine.Epoch);
        string url = WalrusNetwork.UrlOf(Index).ToString().TrimEnd('/');
        await SubmitAsync(new RegisterNode(
            new NodeProfile(Name, url, ReadOnlyMemory<byte>.Empty, NodeMetadata.Empty),
            key.PublicKey,
            ProofOfPossession.Prove(key, epoch, account.Address).Bytes,
            commissionBp,
            votes));
    }

    /// <summary>Changes the node's votes on prices and capacity.</summary>
    internal Task VoteAsync(NodeVotes votes) => SubmitAsync(new SetNodeVotes(Id, votes));

    /// <summary>Stops accepting stake.</summary>
    public Task RetireAsync() => SubmitAsync(new RetireNode(Id));

    /// <summary>Runs a command as the node's operator.</summary>
    internal Task<TransactionEffects> SubmitAsync(Command command) =>
        _network.SubmitterOf(_network.Keys.Account(Name)).SubmitAsync(new TransactionBuilder().Add(command));

    /// <summary>Returns the node's name.</summary>
    public override string ToString() => Name;

    private Task PartitionAsync()
    {
        MemoryTransport transport = _network.Memory
            ?? throw new NotSupportedException("A network with a Transport of its own cannot be partitioned.");
        transport.SetPartitioned(WalrusNetwork.UrlOf(Index), true);
        _network.Record($"{Name} partition");
        return Task.CompletedTask;
    }

    private INodeControls Control(string action)
    {
        _network.Record($"{Name} {action}");
        return Services.GetRequiredService<INodeControls>();
    }
}
