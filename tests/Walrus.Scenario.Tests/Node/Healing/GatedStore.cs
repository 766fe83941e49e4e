using System.Collections.Concurrent;
using System.Reflection;
using Walrus.Core.Identifiers;
using Walrus.Storage.Slivers;

namespace Walrus.Scenario.Tests.Node.Healing;

/// <summary>An in-memory store that records per-blob calls, and lets a test block or fail the repair of a blob.</summary>
public class GatedStore : DispatchProxy
{
    private ISliverStore _inner = null!;

    /// <summary>Runs before metadata is stored separately, which is the first write of a repair.</summary>
    internal Func<BlobId, Task> Gate { get; set; } = static _ => Task.CompletedTask;

    /// <summary>Runs before the slivers of a blob are listed.</summary>
    internal Action BeforeListing { get; set; } = static () => { };

    internal ConcurrentQueue<(string Method, BlobId Blob)> Calls { get; } = new();

    internal static ISliverStore CreateStore() => Wrap(new MemorySliverStore());

    private static ISliverStore Wrap(ISliverStore inner)
    {
        ISliverStore store = Create<ISliverStore, GatedStore>();
        ((GatedStore)store)._inner = inner;
        return store;
    }

    internal int Count(string method) => Calls.Count(call => call.Method == method);

    /// <inheritdoc/>
    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (args is [BlobId or SliverKey, ..])
            Calls.Enqueue((targetMethod!.Name, args[0] is SliverKey key ? key.Blob : (BlobId)args[0]!));
        if (targetMethod!.Name == nameof(ISliverStore.PutMetadataAsync) && args is [BlobId blob, ReadOnlyMemory<byte> bytes, _])
            return new ValueTask<bool>(PutMetadataAsync(blob, bytes));
        if (targetMethod.Name == nameof(ISliverStore.ListSlivers) && args is [BlobId])
            BeforeListing();
        return targetMethod.Invoke(_inner, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
    }

    private async Task<bool> PutMetadataAsync(BlobId blob, ReadOnlyMemory<byte> bytes)
    {
        await Gate(blob);
        return await _inner.PutMetadataAsync(blob, bytes);
    }
}
