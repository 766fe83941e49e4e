using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Network.Tests.Node.Support;

namespace Walrus.Network.Tests.Node.Services;

/// <summary>Tests that exceptions from a node's store do not reach a reader in the same process.</summary>
[Collection(NodeCollection.Name)]
public sealed class LendingTests(NodeFixture fixture)
{
    [Fact]
    public async Task An_in_process_read_returns_null_if_the_store_fails()
    {
        await using ServedNode node = await ServedNode.StartAsync(fixture.NodeOf(fixture.Member));
        LentSlivers? lent = await BorrowAsync(node.Service, TestContext.Current.CancellationToken);
        Assert.NotNull(lent);
        lent.Buffers.Dispose();

        node.Store.Before = static _ => throw new IOException("bad sector");

        Assert.Null(await BorrowAsync(node.Service, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_store_failure_after_cancellation_is_reported_as_cancellation()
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
