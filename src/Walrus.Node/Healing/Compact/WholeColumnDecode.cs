using Walrus.Client.Committees;
using Walrus.Client.Reading;
using Walrus.Client.Reading.Compact;
using Walrus.Client.Work;
using Walrus.Client.Writing;
using Walrus.Core.Compact;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Slivers;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Healing.Compact;

/// <summary>Decodes a column blob in memory, from whole columns. This takes the fewest requests and disk seeks.</summary>
internal sealed class WholeColumnDecode(BlobReader reader, VerifiedBlobMetadata metadata, IEnumerable<ShardIndex> wanted) : IColumnDecode
{
    private readonly RepairedSlivers _rebuilt = new(metadata, wanted);

    public async Task<bool> TryDecodeWantedAsync(CommitteeSnapshot committee, IReadOnlySet<ObjectId> askedLast, BoundedWork work)
    {
        using FetchedColumns columns =
            await reader.FetchColumnsAsync(metadata, committee, askedLast, work, verifies: false, CancellationToken.None);
        return await work.RunAsync(Decode, CancellationToken.None);

        bool Decode()
        {
            EncodingOptions options = new() { MaxDegreeOfParallelism = work.AvailableThreads };
            CompactRepair.DecodeColumns(metadata, columns.Slivers, _rebuilt.Pairs, _rebuilt.Memory, options);
            Sliver[] decoded = [.. _rebuilt.Pairs.Select(pair => _rebuilt.Read(new SliverSlot(pair, CompactGeometry.ColumnAxis)))];
            return SliverVerifier.Check(decoded, metadata, options).All(static fault => fault == SliverFault.None);
        }
    }

    public async Task<bool> TryRunAsync(CommitteeSnapshot committee, IReadOnlySet<ObjectId> askedLast, BoundedWork work)
    {
        using FetchedColumns columns =
            await reader.FetchColumnsAsync(metadata, committee, askedLast, work, verifies: true, CancellationToken.None);
        return await work.RunAsync(Rebuild, CancellationToken.None);

        bool Rebuild()
        {
            EncodingOptions options = new() { MaxDegreeOfParallelism = work.AvailableThreads };
            return CompactRepair.TryRebuild(metadata, columns.Slivers, _rebuilt.Pairs, _rebuilt.Memory, options);
        }
    }

    public Task StoreAsync(ISliverStore store, ShardIndex[] shards) =>
        _rebuilt.StoreAsync(store, _rebuilt.SlotsOf(shards), CancellationToken.None);

    public ValueTask DisposeAsync()
    {
        _rebuilt.Dispose();
        return ValueTask.CompletedTask;
    }
}
