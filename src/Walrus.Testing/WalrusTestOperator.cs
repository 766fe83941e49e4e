using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Payments;
using Walrus.Hosting.Transport;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;

namespace Walrus.Testing;

/// <summary>Ways in which an operator's nodes can misbehave while the committee orders the ledger.</summary>
[Flags]
public enum OperatorFaults
{
    /// <summary>The nodes are honest.</summary>
    None = 0,

    /// <summary>The nodes timestamp their blocks 30 seconds in the future.</summary>
    DatesAhead = 1,

    /// <summary>The nodes timestamp their blocks as far in the past as the other nodes accept.</summary>
    DatesBehind = 2,

    /// <summary>The nodes propose invalid blocks.</summary>
    ProposesInvalidBlocks = 4,

    /// <summary>The nodes sign a second, conflicting vote along with each vote.</summary>
    VotesTwice = 8,
}

/// <summary>An independent operator of a test network. Its data survives a restart.</summary>
public sealed class WalrusTestOperator
{
    private readonly WalrusNetwork _network;

    internal WalrusTestOperator(WalrusNetwork network, int index, ILedgerJournal journal, INodeTransport shared)
    {
        (_network, Index, Journal) = (network, index, journal);
        (Transport, Time) = (new OperatorTransport(network, this, shared), new WrongClock(this));
    }

    /// <summary>The operator's index, which is also the number of its silo.</summary>
    public int Index { get; }

    /// <summary>The ledger as this operator sees it.</summary>
    internal LedgerReplica Ledger => _network.Services(Index).GetRequiredService<LedgerReplica>();

    /// <summary>Whether the operator is cut off from all other operators, in both directions.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>The latency added to each of this operator's requests to another operator, half in each direction.</summary>
    internal TimeSpan RoundTrip { get; set; }

    internal OperatorFaults Faults { get; private set; }

    internal Address? Censored { get; private set; }

    internal ILedgerJournal Journal { get; }

    internal Lazy<IStorageDevice> Device { get; } = new(static () => new MemoryDevice());

    internal MemoryVoucherStore Vouchers { get; } = new();

    internal INodeTransport Transport { get; }

    internal TimeProvider Time { get; }

    /// <summary>Creates an HTTP client for this operator's gateway. The caller must dispose it.</summary>
    public HttpClient CreateHttpClient() =>
        new(new RoutingHandler(_ => _network.CreateGatewayHandler(Index))) { BaseAddress = new Uri("http://localhost") };

    /// <summary>Kills the operator's process, as a crash would.</summary>
    public Task StopAsync() => _network.StopOperatorAsync(Index);

    /// <summary>Restarts the operator, which then catches up from the others.</summary>
    public Task StartAsync() => _network.StartOperatorAsync(Index);

    /// <summary>Sets the faults of the operator's nodes, replacing any previous faults.</summary>
    public void Corrupt(OperatorFaults faults)
    {
        _network.Record($"operator {Index} {faults}");
        Faults = faults;
    }

    /// <summary>Makes the operator's blocks omit the transactions that other operators forward for an account.</summary>
    public void Censor(string address)
    {
        _network.Record($"operator {Index} censors {address}");
        Censored = Address.Parse(address);
    }

    private sealed class WrongClock(WalrusTestOperator owner) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddSeconds(
            owner.Faults.HasFlag(OperatorFaults.DatesAhead) ? 30 : owner.Faults.HasFlag(OperatorFaults.DatesBehind) ? -1.2 : 0);
    }
}
