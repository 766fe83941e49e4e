using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.StorageNodes;
using Walrus.Runtime.Consensus.Blocks;
using Walrus.Runtime.Consensus.Monitoring;
using Walrus.Runtime.Consensus.Peers;
using Walrus.Runtime.Consensus.Voters;
using Walrus.Runtime.Replication.Following;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Devices;

namespace Walrus.Runtime.Consensus;

/// <summary>The dependencies that a process needs when the committee orders the ledger.</summary>
internal sealed record ConsensusDependencies
{
    /// <summary>The folder for signing records and evidence. It is created only when the committee orders the ledger.</summary>
    public Lazy<IStorageDevice> Device { get; init; } = new(static () => new MemoryDevice());

    /// <summary>The folder that is checked for permits, which allow a node to vote without a signing record.</summary>
    public string? KeysFolder { get; init; }

    /// <summary>
    /// A separate connector for votes, so that they never queue behind slivers. If null, the process's connector is used.
    /// </summary>
    public IStorageNodeConnector? Connector { get; init; }

    public PeerAddresses Peers { get; init; } = new(null);

    public VoteSigner Signer { get; init; } = new();

    /// <summary>Whether nodes may vote without a signing record, and vote for any clock change.</summary>
    public bool IsDevelopment { get; init; }
}

/// <summary>
/// The addresses that the operator has configured for members that moved. A node records its new address on the ledger, but a halted ledger
/// cannot accept the update, and a new operator has only the genesis. Keys still come from the ledger, so a wrong address cannot be used to
/// forge messages.
/// </summary>
internal sealed class PeerAddresses(IReadOnlyDictionary<string, Uri>? given)
{
    public IEnumerable<KeyValuePair<string, Uri>> Given => given ?? Enumerable.Empty<KeyValuePair<string, Uri>>();

    public Uri UrlOf(string node, string recorded) => given?.GetValueOrDefault(node) ?? new Uri(recorded);
}

internal static class ConsensusServices
{
    public static void AddConsensus(this IServiceCollection services, ConsensusDependencies parts)
    {
        services.AddSingleton(parts);
        services.AddSingleton<TransactionPool>();
        services.AddSingleton<LoopEvents>();
        services.AddSingleton<ConsensusIo>();
        services.AddSingleton<IConsensusIo>(static provider => provider.GetRequiredService<ConsensusIo>());
        services.AddSingleton<TransactionForwarder>();
        services.AddSingleton<PeerLinks>();
        services.AddSingleton<DecisionArchive>();
        services.AddSingleton<DecisionFetcher>();
        services.AddSingleton<LocalVoters>();
        services.AddSingleton<HeightWriter>();
        services.AddSingleton<EvidenceLog>();
        services.AddSingleton<ConsensusMonitor>();
        services.AddSingleton<ConsensusInbox>();
        services.AddSingleton<ConsensusLoop>();
        services.AddHostedService(static provider =>
        {
            provider.GetRequiredService<LedgerReplica>().CommitteeRetention = provider.GetRequiredService<LedgerRetention>();
            return ActivatorUtilities.CreateInstance<ConsensusService>(provider);
        });
        services.AddSingleton<CommitteeContact>();
        services.AddHostedService(static provider =>
            provider.GetRequiredService<LedgerReplica>().Contact = provider.GetRequiredService<CommitteeContact>());
        services.AddHostedService<ClockVoter>();
    }
}
