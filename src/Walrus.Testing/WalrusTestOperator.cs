using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Payments;
using Walrus.Grains.Ledger;
using Walrus.Hosting.Transport;
using Walrus.Storage.Devices;
using Walrus.Storage.Journals;

namespace Walrus.Testing;

/// <summary>Ways in which an operator's nodes can misbehave while the committee orders the ledger.</summary>
[Flags]
public enum OperatorFaults
{
    /// <summary>They are honest.</summary>
    None = 0,

    /// <summary>They date their blocks 30 seconds ahead.</summary>
    DatesAhead = 1,

    /// <summary>They date their blocks as far behind as the others still accept.</summary>
    DatesBehind = 2,

    /// <summary>They propose blocks that do not execute.</summary>
    ProposesInvalidBlocks = 4,

    /// <summary>They sign a second, conflicting vote with each one.</summary>
    VotesTwice = 8,
}

/// <summary>An independent operator of a test network. Its disks outlast a stop.</summary>
public sealed class WalrusTestOperator
{
    private readonly WalrusNetwork _network;

    internal WalrusTestOperator(WalrusNetwork network, int index, ILedgerJournal journal, INodeTransport shared)
    {
        (_network, Index, Journal) = (network, index, journal);
        (Transport, Time) = (new OperatorTransport(network, this, shared), new WrongClock(this));
    }

    /// <summary>Its number, which is also that of its silo.</summary>
    public int Index { get; }

    /// <summary>The ledger as this operator sees it.</summary>
    public LedgerReplica Ledger => _network.Services(Index).GetRequiredService<LedgerReplica>();

    /// <summary>Whether it is cut off from all other operators, in both directions.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>The time that the network adds to each of its requests to another operator, half in each direction.</summary>
    internal TimeSpan RoundTrip { get; set; }

    internal OperatorFaults Faults { get; private set; }

    internal Address? Censored { get; private set; }

    internal ILedgerJournal Journal { get; }

    internal Lazy<IStorageDevice> Device { get; } = new(static () => new MemoryDevice());

    internal MemoryVoucherStore Vouchers { get; } = new();

    internal INodeTransport Transport { get; }

    internal TimeProvider Time { get; }

    /// <summary>An HTTP client of this operator's gateway. The caller disposes it.</summary>
    public HttpClient CreateHttpClient() =>
        new(new RoutingHandler(_ => _network.CreateGatewayHandler(Index))) { BaseAddress = new Uri("http://localhost") };

    /// <summary>Kills its process, as a crash would.</summary>
    public Task StopAsync() => _network.StopOperatorAsync(Index);

    /// <summary>Starts it again. It catches up from the others.</summary>
    public Task StartAsync() => _network.StartOperatorAsync(Index);

    /// <summary>Replaces the faults of its nodes.</summary>
    public void Corrupt(OperatorFaults faults)
    {
        _network.Record($"operator {Index} {faults}");
        Faults = faults;
    }

    /// <summary>Has its blocks omit the transactions that other operators forward for an account.</summary>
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
