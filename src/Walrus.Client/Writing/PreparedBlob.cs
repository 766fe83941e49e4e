using Walrus.Core.Encoding;
using Walrus.Core.Metadata;

namespace Walrus.Client.Writing;

/// <summary>
/// A blob whose metadata is known, on its way to the nodes. Its slivers, if memory had room for all of them, come from the same
/// pass over the blob as its metadata, and serve any number of uploads. Disposing frees them; not while an upload runs.
/// </summary>
public sealed class PreparedBlob : IDisposable
{
    private SliverBatch? _slivers;

    internal PreparedBlob(VerifiedBlobMetadata metadata, IBlobSource source, SliverBatch? slivers = null) =>
        (Metadata, Source, _slivers) = (metadata, source, slivers);

    /// <summary>The blob's metadata.</summary>
    public VerifiedBlobMetadata Metadata { get; }

    /// <summary>The blob's bytes.</summary>
    internal IBlobSource Source { get; }

    /// <summary>All slivers; null when every upload encodes them.</summary>
    internal SliverBatch? Slivers => _slivers;

    /// <summary>Frees the slivers and keeps metadata and source, so that a later upload encodes again. Not while an upload runs.</summary>
    public void ReleaseSlivers() => Interlocked.Exchange(ref _slivers, null)?.Dispose();

    /// <inheritdoc/>
    public void Dispose() => ReleaseSlivers();
}
