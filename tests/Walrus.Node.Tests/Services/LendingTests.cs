using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Node.Tests.Support;

namespace Walrus.Node.Tests.Services;

/// <summary>A reader in the node's own process never sees an exception of the node's store.</summary>
[Collection(NodeCollection.Name)]
public sealed class LendingTests(NodeFixture fixture)
{
    [Fact]
    public async Task A_store_that_fails_lends_nothing()
    {
        await using ServedNode node = await ServedNode.StartAsync(fixture.NodeOf(fixture.Member));
        LentSlivers? lent = await BorrowAsync(node.Service, TestContext.Current.CancellationToken);
        Assert.NotNull(lent);
        lent.Buffers.Dispose();

        node.Store.Before = static _ => throw new IOException("bad sector");

        Assert.Null(await BorrowAsync(node.Service, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_failure_after_the_reader_gave_up_is_a_cancellation()
    {
        await using ServedNode node = await ServedNode.StartAsync(fixture.NodeOf(fixture.Member));
        using CancellationTokenSource reader = new();
        node.Store.Before = async _ =>
        {
            await reader.CancelAsync();
            throw new IOException("bad sector");
        };

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => BorrowAsync(node.Service, reader.Token));
    }

    private Task<LentSlivers?> BorrowAsync(IInProcessNode node, CancellationToken cancellationToken) =>
        node.TryLendAsync(fixture.Old.Id, Axis.Primary, [fixture.PairOf(fixture.Member, fixture.Old)], cancellationToken).AsTask();
}
