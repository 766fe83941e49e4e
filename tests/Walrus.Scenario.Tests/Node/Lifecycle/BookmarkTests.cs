using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Node.Lifecycle;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.History;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Node.Lifecycle;

public sealed class BookmarkTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_bookmark_advances_after_a_renewal_but_not_after_an_empty_block()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 1, Shards = 4 });
        StoredBlob blob = await network.Client.StoreAsync(Content.Of(1, 500), epochs: 2, owner: network.Holder.Address);
        IServiceProvider services = network.Services(0);
        LocalNode running = services.GetRequiredService<LocalNodes>().All[0];
        LocalNode node = new()
        {
            Name = running.Name,
            Index = 0,
            Url = running.Url,
            ProtocolKey = running.ProtocolKey,
            Account = running.Account,
            Store = running.Store,
        };
        LedgerArchive archive = services.GetRequiredService<LedgerArchive>();
        FollowedLedger ledger = new(node, network.Ledger, archive, new HastyClock(), NullLogger.Instance);
        Assert.True(await ledger.IsOursAsync());
        ulong stored = await KeepAsync();

        await network.Clock.AdvanceAsync(TimeSpan.FromSeconds(10), Test);
        Assert.True(Head() > stored);
        Assert.Equal(stored, await KeepAsync());

        await network.Holder.SubmitAsync(new ExtendBlob(blob.Object!.Value, Epochs: 1));
        Assert.InRange(Head(), stored + 1, await KeepAsync());

        ulong Head() => network.Ledger.Read(static machine => machine.Head.Height);

        async Task<ulong> KeepAsync()
        {
            await ledger.KeepAsync();
            return BcsFormat.FromBytes<BlockHeader>((await node.Bookmark.ReadAsync(Test))!.Value.Span).Height;
        }
    }

    /// <summary>A clock that advances by a minute each time it is read.</summary>
    private sealed class HastyClock : TimeProvider
    {
        private long _minutes;

        public override long GetTimestamp() => ++_minutes * 60 * TimestampFrequency;
    }
}
