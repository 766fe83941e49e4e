using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;
using Walrus.Support.Ledgers;

namespace Walrus.Ledger.Tests.Publishing;

public sealed class ExpirySurveyTests
{
    private readonly TestLedger _ledger = new();
    private ulong _blobs;

    private LedgerMachine Machine => _ledger.Machine;

    [Fact]
    public void Sites_and_auto_renewed_collections_are_ordered_by_when_their_funds_run_out()
    {
        ObjectId kept = Keep(Publish(epochs: 2), fundedEpochs: 100);
        BlobObject shown = Publish(epochs: 3);
        Keep(shown, fundedEpochs: 10);
        ObjectId keptSite = CreateSite(shown.BlobId);
        ObjectId plainSite = CreateSite(Publish(epochs: 4).BlobId);
        Publish(epochs: 1);

        ExpiryReport report = new ExpirySurvey().Step(Machine);
        Assert.Equal(
            [(plainSite, 4u, false), (keptSite, 13u, true), (kept, 102u, true)],
            report.Next.Select(row => (row.Object, row.End!.Value.Value - Machine.Epoch.Value, row.IsKept)));
        Assert.True(report.IsComplete);
    }

    [Fact]
    public void An_expired_site_is_offline_until_it_is_deleted()
    {
        ObjectId site = CreateSite(Publish(epochs: 1).BlobId);
        ExpirySurvey survey = new();
        Assert.Single(survey.Step(Machine).Next);

        _ledger.NextEpoch();
        ExpiryReport report = survey.Step(Machine);
        Assert.Empty(report.Next);
        Assert.Equal(site, Assert.Single(report.Offline).Object);

        _ledger.Ok(_ledger.Developer, new BurnBlob(site));
        Assert.Empty(survey.Step(Machine).Offline);
    }

    [Fact]
    public void Each_survey_step_examines_one_page_and_keeps_the_earliest_expiries()
    {
        ObjectId[] kept = [.. Enumerable.Range(1, 9).Select(epochs => Keep(Publish(epochs: 2), (uint)epochs))];
        ExpirySurvey survey = new(count: 4, pageSize: 3);
        Assert.Equal(3, survey.Step(Machine).Next.Length);
        Assert.False(survey.Step(Machine).IsComplete);
        ExpiryReport report = survey.Step(Machine);
        Assert.True(report.IsComplete);
        Assert.Equal(kept[..4], report.Next.Select(static row => row.Object));

        Fund(kept[0], epochs: 100);
        Assert.Equal(kept[1], survey.Step(Machine).Next[0].Object);
        survey.Step(Machine);
        Assert.Equal(kept[1..5], survey.Step(Machine).Next.Select(static row => row.Object));
    }

    private BlobObject Publish(uint epochs)
    {
        BlobObject root = _ledger.Register(_ledger.Developer, ++_blobs, epochs: epochs);
        _ledger.Ok(_ledger.Developer, new SetAttribute(root.Id, PublishedObjects.TypeAttribute, PublishedObjects.RootType));
        return _ledger.Certify(_ledger.Developer, root);
    }

    private ObjectId Keep(BlobObject root, uint fundedEpochs)
    {
        _ledger.Ok(_ledger.Developer, new SetAttribute(root.Id, Keeping.Attribute, "1"));
        ObjectId shared = _ledger.Ok(_ledger.Developer, new ShareBlob(root.Id)).Created.Single();
        Fund(shared, fundedEpochs);
        return shared;
    }

    private void Fund(ObjectId shared, uint epochs)
    {
        UInt128 funds = Keeping.Of(Machine).FundsFor(Machine.FindBlobObject(shared)!.Storage.Size, epochs);
        _ledger.Ok(_ledger.Developer, new FundSharedBlob(shared, (ulong)funds));
    }

    private ObjectId CreateSite(BlobId collection)
    {
        ObjectId site = _ledger.Register(_ledger.Developer, ++_blobs).Id;
        SitePointer pointer = new(collection, Previous: null, DateTimeOffset.UnixEpoch, "demo");
        _ledger.Ok(_ledger.Developer, pointer.Attributes.Select(pair => new SetAttribute(site, pair.Key, pair.Value)));
        return site;
    }
}
