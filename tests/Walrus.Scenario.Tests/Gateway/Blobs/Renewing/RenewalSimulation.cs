using Walrus.Core.Identifiers;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Gateway.Collections;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Gateway.Blobs.Renewing;
using Walrus.Support.Ledgers;

namespace Walrus.Scenario.Tests.Gateway.Blobs.Renewing;

/// <summary>
/// Simulates ten years of daily epochs on the real ledger, with fees. Three gateways race to renew kept blobs, an account's own blobs (as
/// for S3), and shared blobs that an account pays for (as for the keeper). A run is fully determined by its seed.
/// </summary>
internal sealed class RenewalSimulation
{
    private const int Days = 3653, DayOfLastingRise = 2500, Week = 7;
    private const ulong Capacity = 10_000_000_000, Plenty = 1_000_000_000_000;

    private readonly TestLedger _ledger = TestLedger.WithFees(capacity: Capacity);
    private readonly List<WatchedBlob> _blobs = [];
    private readonly List<Customer> _customers = [];
    private readonly Random _random;
    private readonly SimulatedLedger _orderer;
    private readonly RenewalAudit _audit;
    private readonly GatewayProcess[] _gateways;
    private ulong _usualPrice = 100;
    private int _day, _outageEnd, _spikeEnd, _floodEnd, _fullLaneEnd, _shrinkEnd;

    public RenewalSimulation(int seed)
    {
        _random = new Random(seed);
        _orderer = new SimulatedLedger(_ledger, _random);
        for (ulong years = 1; years <= 34; years += 3)
            AddKept(funds: years * 365 * _usualPrice);
        AddCustomer(new Customer(new RenewalPayer("S3", Fund(50, Plenty)), DueAt: 26, Ahead: 53), shares: false);
        AddCustomer(new Customer(new RenewalPayer("a poor S3", Fund(51, 500_000)), DueAt: 26, Ahead: 53), shares: false);

        // The keeper's extensions are short enough that the ledger would allow the same one to be bought twice.
        AddCustomer(new Customer(new RenewalPayer("the keeper", Fund(52, Plenty)), DueAt: 14, Ahead: 30), shares: true);
        _gateways = [Start(Fund(60, Plenty)), Start(Fund(61, Plenty)), Start(Fund(62, Plenty))];
        _audit = new RenewalAudit(_ledger, _blobs);
    }

    /// <summary>An account whose blobs are due when <c>DueAt</c> epochs remain, and are then extended to <c>Ahead</c> epochs.</summary>
    private sealed record Customer(RenewalPayer Payer, uint DueAt, uint Ahead);

    private sealed record GatewayProcess(Ed25519Account Account, RenewalService Service, KeptBlobRenewer Renewer);

    /// <summary>Runs the simulation and returns how often each situation occurred.</summary>
    public IReadOnlyDictionary<string, int> Run()
    {
        for (_day = 0; _day < Days; _day++)
        {
            if (_day > 0)
                CauseTrouble();
            int lostBefore = _orderer.LostRaces;
            if (_day >= _outageEnd)
                _orderer.Run(RunGatewaysAsync);
            _audit.Count("lost a race", _orderer.LostRaces > lostBefore);
            _audit.CheckDay(_usualPrice);
            _ledger.Blocks.Clear();
            _ledger.PassEpochs(1);
        }

        Assert.Empty(LedgerInvariants.Check(_ledger.Machine));
        Assert.Equal([null, "S3", "the keeper"], _blobs.Select(static blob => blob.Payer?.Name).Distinct());
        return _audit.Seen;
    }

    private void CauseTrouble()
    {
        if (_day > _outageEnd + 2 * Week && OnceIn(90))
            _outageEnd = _day + Week;
        ChangePrice();
        if (OnceIn(60))
            _ledger.BuyUp((uint)_random.Next(53));
        if (_day == _shrinkEnd)
            _ledger.VoteCapacity(Capacity);
        if (OnceIn(300))
        {
            _shrinkEnd = _day + _random.Next(20, 90);
            _ledger.VoteCapacity(100_000);
        }

        if (OnceIn(300))
            _floodEnd = _day + _random.Next(3, 20);
        if (OnceIn(300))
            _fullLaneEnd = _day + _random.Next(10, 30);
        if (_day < _floodEnd)
            _ledger.Flood();
        else if (_day < _fullLaneEnd)
            _ledger.FillRenewalLane();
    }

    private void ChangePrice()
    {
        if (_day == DayOfLastingRise)
            _usualPrice *= 3;

        // Start price spikes more often right after an outage, when renewals are most urgent. A three-day spike that starts at noon spans
        // four epochs.
        bool isCalm = _day > _spikeEnd + 30 && Math.Abs(_day - DayOfLastingRise) > 30;
        if (isCalm && OnceIn(_day == _outageEnd ? 2 : 300))
            _spikeEnd = _day + _random.Next(3, 5);
        ulong price = _day < _spikeEnd ? 50 * _usualPrice : _usualPrice;
        if (price != _ledger.Machine.Prices.Storage)
            _ledger.VotePrice(price);
        if (price == _usualPrice)
            return;

        // A third party tries to spend the blobs' funds at the spike price, which would benefit the nodes.
        foreach (WatchedBlob kept in _blobs.Where(static blob => blob.Payer is null))
            _ledger.Run(_ledger.Treasury, new ExtendSharedBlob(kept.Id, (uint)_random.Next(1, 12)));
    }

    private async Task<bool> RunGatewaysAsync()
    {
        if (OnceIn(15))
            await CrashAsync(_random.Next(_gateways.Length));
        await Task.WhenAll(_gateways.Select(gateway => RunRoundAsync(gateway, default)));
        return true;
    }

    /// <summary>Crashes a gateway while its transactions are in flight, and restarts it with no memory of them.</summary>
    private async Task CrashAsync(int index)
    {
        using CancellationTokenSource killing = new();
        Task round = RunRoundAsync(_gateways[index], killing.Token);
        killing.Cancel();
        await Task.WhenAny(round);
        Assert.Null(round.Exception);
        _audit.Count("crashed in a renewal", round.IsCanceled);
        _gateways[index] = Start(_gateways[index].Account);
    }

    private Task RunRoundAsync(GatewayProcess gateway, CancellationToken cancellationToken) => Task.WhenAll(_customers
        .Select(customer => (Task)gateway.Service.RenewAsync(customer.Payer, ListDue(customer), cancellationToken))
        .Append(RenewKeptAsync(gateway, cancellationToken)));

    private static async Task RenewKeptAsync(GatewayProcess gateway, CancellationToken cancellationToken) =>
        Assert.Null((await gateway.Renewer.StepAsync(cancellationToken)).Failure);

    private List<DueBlob> ListDue(Customer customer)
    {
        List<DueBlob> due = [];
        foreach (WatchedBlob blob in _blobs.Where(blob => ReferenceEquals(blob.Payer, customer.Payer)))
        {
            if (_ledger.EpochsLeft(blob.Id) > customer.DueAt)
                continue;
            blob.AskedUntil = _ledger.Machine.Epoch.Plus(customer.Ahead);
            due.Add(new DueBlob(blob.Id, blob.AskedUntil));
        }

        return due;
    }

    private GatewayProcess Start(Ed25519Account account)
    {
        RenewalService service = new(_orderer);
        return new GatewayProcess(account, service, _orderer.CreateRenewer(service, account));
    }

    private void AddKept(ulong funds) =>
        _blobs.Add(new WatchedBlob(_ledger.Share((ulong)_blobs.Count, RandomLife(), funds), payer: null) { Funds = funds });

    private void AddCustomer(Customer customer, bool shares)
    {
        _customers.Add(customer);
        Ed25519Account owner = customer.Payer.Account;
        for (int i = 0; i < 4; i++)
        {
            ulong root = (ulong)_blobs.Count;
            ObjectId id = shares
                ? _ledger.Share(root, RandomLife())
                : _ledger.Certify(owner, _ledger.Register(owner, root, deletable: true, RandomLife())).Id;
            _blobs.Add(new WatchedBlob(id, customer.Payer));
        }
    }

    private Ed25519Account Fund(ulong number, ulong frost)
    {
        Ed25519Account account = Make.Account(number);
        _ledger.Ok(_ledger.Developer, new TransferWal(account.Address, frost));
        return account;
    }

    private uint RandomLife() => (uint)_random.Next(1, 54);

    private bool OnceIn(int days) => _random.Next(days) == 0;
}
