using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Slivers;

public sealed class MemorySliverStoreTests : SliverStoreConformance
{
    private protected override ValueTask<ISliverStore> CreateAsync() => ValueTask.FromResult<ISliverStore>(new MemorySliverStore());
}

public sealed class EmbeddedSliverStoreTests : SliverStoreConformance
{
    private readonly TemporaryFolder _folder = new();

    private protected override async ValueTask<ISliverStore> CreateAsync() =>
        await EmbeddedSliverStore.OpenAsync(_folder.Path, cancellationToken: Cancel);

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _folder.Dispose();
    }
}

/// <summary>Uses segments so small that most batches start a new one, and a queue that is always full.</summary>
public sealed class EmbeddedSliverStoreWithSmallSegmentsTests : SliverStoreConformance
{
    private readonly MemoryDevice _device = new();

    private protected override async ValueTask<ISliverStore> CreateAsync() =>
        await EmbeddedSliverStore.OpenAsync(_device, null, new EmbeddedStoreOptions { SegmentBytes = 600, QueueLength = 2 }, Cancel);
}
