using Walrus.Client.Work;
using Walrus.Core.Challenges;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Challenges;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Network.Support.Node.Support;
using Walrus.Node.Challenges;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Storage.Slivers;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Healing;

/// <summary>Tests that a node reports damage and heals the blob, whichever kind of read finds the damage. Scrubbing is off.</summary>
public sealed class ReportedDamageTests : IAsyncLifetime
{
    private BadSectorNetwork _site = null!;
    private CompactBlob _blob = null!;
    private SliverKey[] _columns = [];

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private WalrusNetwork Network => _site.Network;

    public async ValueTask InitializeAsync()
    {
        _site = await BadSectorNetwork.StartAsync();
        _blob = await CompactBlob.StoreAsync(Network.Gateway, 300_000);
        await NodeMonitor.EventuallyAllHoldAsync(Network, _blob.Id);
        _columns = [.. _site.Store.ListSlivers(_blob.Id)];
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task A_range_read_that_meets_read_errors_heals_the_columns_and_reports_the_disk()
    {
        _site.BreakSlivers();

        // Stop another node, so that the read needs the first node's unreadable slivers.
        await Network.Nodes[3].StopAsync();
        using HttpRequestMessage request = new(HttpMethod.Get, _blob.Path) { Headers = { Range = new(100_000, 150_000) } };
        (await Network.Gateway.SendAsync(request, Test)).Dispose();
        await Network.Nodes[3].StartAsync();

        await AssertHealsAsync(_columns.Length);
        await Network.Gateway.WaitForAsync("the disk is reported", static status => status.Has("node_read_errors"));
    }

    [Fact]
    public async Task Damage_is_healed_although_the_caller_of_the_store_ignores_it()
    {
        _site.BreakSlivers();

        await Assert.ThrowsAsync<SliverCorruptedException>(async () => await _site.Store.ReadSliverAsync(_columns[0], Test));

        await Until("the column is back", () => _site.Store.ContainsSliver(_columns[0]));
        Assert.Null(((ILocalStore)_site.Store).ReadProblem);
    }

    [Fact]
    public async Task Columns_that_were_hidden_after_a_passing_error_return_if_the_blob_cannot_be_healed()
    {
        await Network.Nodes[3].StopAsync();
        _site.BreakSlivers();
        using (StoredSlivers read = await _site.Store.ReadSliversAsync(_columns, Test))
            Assert.Equal(_columns.Length, read.Damaged.Count);

        _site.MendSlivers();

        await AssertHealsAsync(_columns.Length);
        await _blob.AssertReadsAsync(Network.Gateway);
    }

    [Fact]
    public async Task A_challenge_reports_damaged_columns_that_it_has_read_but_not_picked()
    {
        ISliverStore store = Network.Nodes[1].Store;
        List<BlobId> blobs = [_blob.Id];
        for (int length = 1000; blobs.Count < 12; length++)
            blobs.Add((await CompactBlob.StoreAsync(Network.Gateway, length)).Id);
        await ((IBitRot)store).RotAsync(rate: 1, seed: 1, Test);
        using BoundedWork work = new();
        ChallengeAnswerer answerer = new(store, NodeMonitor.Committee(Network).Parameters, work);
        SampledBlobs sample = Network.Ledger.Read(machine => SampledBlobs.Split([.. blobs.Order()], machine.HasColumns));
        ChallengeQuestion question = answerer.Ask(default, sample, static _ => 0);

        NodeAnswers answers = await answerer.AnswerAsync(question, NodeMonitor.Member(Network, 1).Shards, static _ => false, Test);

        Assert.InRange(answers.Absent.Length, 1, store.GetStatistics().DamagedRecords - 1);
        Assert.Equal(store.GetStatistics().DamagedRecords, answers.Missing.Count());
    }

    private async Task AssertHealsAsync(int damaged)
    {
        await Until("the damage is found", () => _site.Store.GetStatistics().DamagedRecords >= damaged);
        await Until("the columns are back", () => _site.Store.ListSlivers(_blob.Id).Count == _columns.Length);
        await NodeMonitor.AssertServesAsync(Network, 0, _blob.Id);
    }
}
