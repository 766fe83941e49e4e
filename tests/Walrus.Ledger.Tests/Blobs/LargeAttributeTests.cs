using Walrus.Core.Identifiers;
using Walrus.Ledger.Blobs;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Governance;
using Walrus.Ledger.Networks;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Pools;
using Walrus.Ledger.Publishing;
using Walrus.Ledger.Stores;
using Walrus.Ledger.Tests.Support;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Blobs;

public sealed class LargeAttributeTests
{
    private static readonly string Large = new('x', 100_000);

    private readonly TestLedger _ledger = new(Make.Genesis(nodes: 1).With(Feature.CompactBlobs));
    private readonly MemoryStateStore _store = new();

    [Fact]
    public void Other_commands_and_the_survey_neither_read_nor_write_large_attributes()
    {
        BlobObject site = StoreWithLargeAttribute(root: 1);
        _ledger.Ok(_ledger.Developer, new SetAttribute(site.Id, "walrus-site", site.BlobId.ToString()));
        (ObjectId pool, PooledBlob pooled) = PoolWithLargeAttribute();
        LedgerMachine stored = _ledger.CopyTo(_store);
        long before = _store.ReadBytes + _store.WrittenBytes;

        _ledger.Ok(_ledger.Developer, new ExtendBlob(site.Id, 1), new TransferObject(site.Id, _ledger.Treasury.Address));
        Assert.Equal(site.Id, Assert.Single(new ExpirySurvey().Step(stored.Follow(_ledger)).Next).Object);
        ObjectId shared = Assert.Single(_ledger.Ok(_ledger.Treasury, new ShareBlob(site.Id)).Created);
        _ledger.CertifyPooled(_ledger.Developer, pooled, pool);
        stored.Follow(_ledger);

        Assert.Null(Assert.IsType<SharedBlob>(stored.PeekObject(shared)).Blob.Attributes!.Find("large"));
        Assert.InRange(_store.ReadBytes + _store.WrittenBytes - before, 1, Large.Length / 2);
        Assert.Equal(Large, stored.FindBlobObject(shared)!.Attributes!.Find("large"));
        Assert.Equal(_ledger.Machine.StateHash(), _ledger.OpenOn(_store).StateHash());
    }

    [Fact]
    public void Removed_attributes_leave_the_store_but_stay_in_earlier_query_results()
    {
        ObjectId burned = StoreWithLargeAttribute(root: 1).Id;
        ObjectId emptied = StoreWithLargeAttribute(root: 2).Id;
        (ObjectId pool, PooledBlob pooled) = PoolWithLargeAttribute();
        LedgerMachine stored = _ledger.CopyTo(_store);
        BlobObject earlier = stored.FindBlobObject(burned)!;
        Assert.Equal(3, _store.In(Section.Attributes).Count());

        _ledger.Ok(_ledger.Developer, new BurnBlob(burned), new RemoveAttribute(emptied, "large"));
        _ledger.Ok(_ledger.Developer, new DeletePooledBlob(PoolArgument.Pool(pool), pooled.BlobId));

        Assert.Equal(_ledger.Machine.StateHash(), stored.Follow(_ledger).StateHash());
        Assert.Empty(_store.In(Section.Attributes));
        Assert.Equal(Large, earlier.Attributes!.Find("large"));
    }

    [Fact]
    public void The_feature_limits_the_total_size_but_older_objects_keep_their_attributes()
    {
        ObjectId old = StoreWithLargeAttribute(root: 1).Id;
        (ObjectId pool, PooledBlob pooled) = PoolWithLargeAttribute();
        _ledger.Adopt(new GovernedChange.Activate(Feature.BoundedAttributes));
        ObjectId fresh = _ledger.Register(_ledger.Developer, root: 2).Id;

        _ledger.Ok(_ledger.Developer, new SetAttribute(old, "large", Large.ToUpperInvariant()));
        _ledger.Ok(_ledger.Developer, new SetAttribute(fresh, "é", Large[..(AttributeChanges.MaxBytes - 2)]));
        Command[] growing =
        [
            new SetAttribute(old, "a", ""), new SetAttribute(fresh, "a", ""), new SetPooledAttribute(pool, pooled.BlobId, "a", ""),
            new ReplaceAttributes(fresh, BlobAttributes.Empty.With("large", Large)),
        ];
        Assert.All(growing, command => _ledger.Aborts(Reason.EAttributesTooLarge, _ledger.Developer, command));
    }

    [Theory]
    [InlineData(false, 0UL)]
    [InlineData(true, 100UL)]
    public void With_the_feature_changing_one_attribute_pays_for_copying_the_others(bool hasNewRules, ulong extraUnits)
    {
        TestLedger ledger = TestLedger.WithFees(hasNewRules);
        ObjectId blob = ledger.Register(ledger.Developer, root: 1).Id;
        ulong before = CountUnits();

        ledger.Ok(ledger.Developer, new SetAttribute(blob, "large", Large[..6400]));

        Assert.Equal(before + extraUnits, CountUnits());

        ulong CountUnits() => ledger.BidOf(ledger.Sign(ledger.Developer, new SetAttribute(blob, "a", "b"))).Units;
    }

    private BlobObject StoreWithLargeAttribute(ulong root)
    {
        BlobObject blob = _ledger.Store(_ledger.Developer, root, epochs: 5);
        _ledger.Ok(_ledger.Developer, new SetAttribute(blob.Id, "large", Large));
        return blob;
    }

    private (ObjectId Pool, PooledBlob Blob) PoolWithLargeAttribute()
    {
        ObjectId pool = _ledger.CreatePool(_ledger.Developer, capacity: 100_000, epochs: 5).Id;
        PooledBlob blob = _ledger.RegisterPooled(_ledger.Developer, pool, root: 9, deletable: true);
        _ledger.Ok(_ledger.Developer, new SetPooledAttribute(pool, blob.BlobId, "large", Large));
        return (pool, blob);
    }
}
