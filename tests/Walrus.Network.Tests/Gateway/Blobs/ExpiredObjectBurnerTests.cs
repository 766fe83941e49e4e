using Walrus.Core.Identifiers;
using Walrus.Gateway.Blobs;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Gateway.Blobs.Renewing;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Support.Ledgers;

namespace Walrus.Network.Tests.Gateway.Blobs;

public sealed class ExpiredObjectBurnerTests
{
    private readonly TestLedger _ledger = new(epochMs: TimeSpan.MillisecondsPerDay);
    private readonly SimulatedLedger _orderer;

    public ExpiredObjectBurnerTests() => _orderer = new SimulatedLedger(_ledger, new Random(1));

    private IEnumerable<ObjectId> Owned => _ledger.Machine.OwnedObjects(_ledger.Developer.Address);

    [Fact]
    public void The_gateways_objects_go_a_week_after_they_expire_but_sites_and_those_of_others_stay()
    {
        _ledger.Certify(_ledger.Developer, _ledger.Register(_ledger.Developer, root: 1, epochs: 1));
        _ledger.Register(_ledger.Developer, root: 2, deletable: true, epochs: 1);
        Reserve(count: 1, epochs: 1);
        BlobObject live = _ledger.Register(_ledger.Developer, root: 3, epochs: 9);
        BlobObject foreign = _ledger.Register(_ledger.Treasury, root: 4, epochs: 1);
        BlobObject site = _ledger.Register(_ledger.Developer, root: 5, epochs: 1);
        SitePointer pointer = new(live.BlobId, Previous: null, DateTimeOffset.UnixEpoch, Name: null);
        _ledger.Ok(_ledger.Developer, new ReplaceAttributes(
            site.Id, BlobAttributes.From(pointer.Attributes.Select(static pair => KeyValuePair.Create(pair.Key, pair.Value)))));
        ExpiredObjectBurner burner = CreateBurner();

        PassEpochs(7);
        Settle(burner);
        Assert.Equal(5, Owned.Count());

        PassEpochs(1);
        Settle(burner);
        Assert.Equal(new[] { live.Id, site.Id }.Order(), Owned);
        Assert.NotNull(_ledger.Machine.FindObject(foreign.Id));
    }

    [Fact]
    public void Many_expired_objects_go_a_page_at_a_time_without_waiting_for_the_period()
    {
        const int count = 3 * ExpiredObjectBurner.PageSize;
        ExpiredObjectBurner burner = CreateBurner();
        Settle(burner);
        Reserve(count, epochs: 1);
        PassEpochs(8);

        Assert.True(_orderer.Run(() => burner.StepAsync(default)).HasMore);
        Assert.Equal(count - ExpiredObjectBurner.PageSize, Owned.Count());
        Settle(burner);
        Assert.Empty(Owned);
    }

    [Fact]
    public void Two_gateways_of_one_account_do_not_fail_when_they_burn_the_same_object()
    {
        ExpiredObjectBurner[] burners = [CreateBurner(), CreateBurner()];
        Array.ForEach(burners, Settle);
        Reserve(count: 1, epochs: 1);
        PassEpochs(8);

        StepResult[] results = _orderer.Run(() => Task.WhenAll(burners.Select(static burner => burner.StepAsync(default))));

        Assert.Equal([StepResult.Done, StepResult.Done], results);
        Assert.Equal(2, _orderer.Submitted);
        Assert.Empty(Owned);
    }

    private ExpiredObjectBurner CreateBurner() => new(_orderer, new ProcessAccount(_ledger.Developer));

    private void Settle(ExpiredObjectBurner burner) => Assert.Null(_orderer.Run(() => burner.SettleAsync(default)).Failure);

    private void Reserve(int count, uint epochs)
    {
        foreach (ReserveSpace[] batch in Enumerable.Repeat(new ReserveSpace(1, epochs), count).Chunk(TransactionLimits.MaxCommands))
            _ledger.Ok(_ledger.Developer, batch);
    }

    private void PassEpochs(int count)
    {
        for (; count > 0; count--)
            _ledger.NextEpoch();
    }
}
