using Walrus.Core.Identifiers;

namespace Walrus.Benchmarks.Network;

/// <summary>Writes one node's slivers to disk.</summary>
internal interface INodeWriter : IAsyncDisposable
{
    /// <summary>Writes the node's slivers of a blob, and returns when they are durable.</summary>
    /// <param name="blob">The blob's number, which must be unique.</param>
    /// <param name="slivers">The slivers to write.</param>
    Task WriteAsync(int blob, IEnumerable<(int Shard, Axis Axis, byte[] Bytes)> slivers);
}
