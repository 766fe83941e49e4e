using System.Net;
using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Following;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Bookmarks;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;

namespace Walrus.Network.Tests.Server.Following;

/// <summary>Tests which blocks a follower accepts, and when it may delete data.</summary>
public sealed class FollowingRuleTests : IAsyncLifetime
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly KeyRing Keys = new(null, seed: 1);
    private static readonly Genesis Genesis = NetworkFounder.Found(
        new NetworkPlan { Shards = 10, Epoch = Day, NodeUrls = [new("http://node.test")], Capacity = 1L << 30, Development = false }, Keys);

    private readonly FakeTimeProvider _time = new();
    private readonly MemoryLedgerJournal _journal = new();
    private readonly LedgerFounding _founding = new(Genesis, new BlsAggregateVerifier());
    private LedgerReplica _replica = null!;
    private JournalWriter _lead = null!;
    private FollowedBlocks _writer = null!;

    private ulong Height => _replica.Read(static machine => machine.Head.Height);

    public async ValueTask InitializeAsync()
    {
        NetworkClock clock = new(_time);
        _replica = new LedgerReplica(_journal, _founding, clock);
        _lead = await _replica.LeadAsync(_founding, default);
        _writer = new FollowedBlocks(_lead, new BlockDates(clock, new FollowSettings([])));
    }

    public async ValueTask DisposeAsync()
    {
        _writer.Dispose();
        await _lead.DisposeAsync();
        _replica.Dispose();
        await _journal.DisposeAsync();
    }

    [Fact]
    public async Task Deletion_waits_until_the_local_clock_reaches_the_epoch_even_after_a_restart()
    {
        MemoryLedgerBookmark note = new();
        using (LedgerRetention first = new(note, Genesis, _time))
            await first.RecordConfirmationAsync(new Epoch(3));
        using LedgerRetention retention = new(note, Genesis, _time) { SignedHeight = 7 };
        await retention.LoadAsync();

        // A blob that was confirmed in epoch 3 and ends at epoch 8 is kept for four whole days, plus one minute of rounding.
        _time.Advance(4 * Day);
        Assert.Equal((false, true), (retention.IsEarly(new Epoch(7)), retention.IsEarly(new Epoch(8))));
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.True(retention.Allows(height: 7, new Epoch(8)));
        Assert.False(retention.Allows(height: 8, new Epoch(8)));
        Assert.False(retention.Allows(height: 7, new Epoch(9)));
    }

    [Fact]
    public async Task Future_dated_blocks_are_delayed_and_invalid_blocks_are_never_written()
    {
        ulong now = (ulong)_time.GetUtcNow().ToUnixTimeMilliseconds();
        Block[] blocks = Chain(now + 60_000, count: 2);
        await _writer.WriteAsync(blocks, default);
        Assert.Equal(1UL, Height);

        _time.Advance(TimeSpan.FromSeconds(1));
        Block altered = blocks[1] with { Header = blocks[1].Header with { EventRoot = blocks[1].Header.Previous } };
        await Assert.ThrowsAsync<LedgerDivergedException>(() => _writer.WriteAsync([altered], default));
        Assert.Equal(2, await _journal.GetHeadAsync());
        await _writer.WriteAsync(blocks, default);
        Assert.Equal(2UL, Height);
    }

    [Fact]
    public async Task Blocks_from_a_member_are_accepted_only_up_to_a_matching_signed_checkpoint()
    {
        (Block[] real, Block[] forged) = (Chain(1000, count: 6), Chain(2000, count: 6));
        Checkpoint signed = Sign(real[4].Header);

        Assert.False(await CopyAsync(forged, signed));
        Assert.False(await CopyAsync(forged, signed with { Header = forged[4].Header }));
        Assert.Equal(0UL, Height);
        Assert.True(await CopyAsync(real, signed));
        Assert.Equal(real[4].Header, _replica.Read(static machine => machine.Head.Header));
    }

    [Fact]
    public async Task Signing_is_refused_if_the_journal_lacks_a_previously_signed_block()
    {
        await _writer.WriteAsync(Chain(1000, count: 2), default);
        await using MemoryCheckpointStore store = new();
        MemoryLedgerBookmark note = new();
        CheckpointGuard Start() => new(store, _replica, new LedgerArchive(_journal, _replica)) { Signed = note };

        await Start().RecordAsync(Chain(1000, count: 2)[1].Header);
        await Start().RequireAsync();
        await Start().RecordAsync(Chain(2000, count: 2)[1].Header);
        await Assert.ThrowsAsync<LedgerDivergedException>(() => Start().RequireAsync());
    }

    private static Block[] Chain(ulong firstMs, int count)
    {
        LedgerMachine machine = new(Genesis, new CertificateVerifier());
        return [.. Enumerable.Range(0, count).Select(i => machine.Produce([], firstMs + (ulong)i).Block)];
    }

    private static Checkpoint Sign(BlockHeader header)
    {
        ProtocolMessage message = Checkpoint.MessageOf(header);
        ConfirmationAggregator signatures = new(CommitteeRoster.First(Genesis).Certifying, message);
        signatures.Add(0, SignedMessage.Sign(Keys.Protocol("node-0"), message.Epoch, message.Body));
        return new Checkpoint(header, signatures.TryCertify()!.ForLedger(1));
    }

    private async Task<bool> CopyAsync(Block[] blocks, Checkpoint checkpoint)
    {
        using Member member = new(blocks, checkpoint);
        using HttpClient http = new(member) { BaseAddress = new Uri("http://node.test") };
        return await new SignedBlocks(_replica, _founding, _writer).TryCopyAsync(new LedgerSource(http), TimeSpan.Zero, default);
    }

    /// <summary>A fake committee member that serves at most two blocks at a time.</summary>
    private sealed class Member(Block[] blocks, Checkpoint checkpoint) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var query = System.Web.HttpUtility.ParseQueryString(request.RequestUri!.Query);
            byte[] body = int.TryParse(query["from"], out int from) && int.TryParse(query["limit"], out int limit)
                ? BcsFormat.ToBytes(new BlockRange(blocks[^1].Header, [.. blocks.Skip(from - 1).Take(Math.Min(limit, 2))]))
                : BcsFormat.ToBytes(checkpoint);
            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.OK) { Content = new ByteArrayContent(body) });
        }
    }
}
