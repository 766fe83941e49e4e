using Walrus.Core.Encoding;
using Walrus.Core.Metadata;

namespace Walrus.Client.Writing;

/// <summary>
/// A blob whose metadata has been computed, ready for upload. If memory allowed, its slivers were encoded in the same pass, and can be
/// reused for any number of uploads. Disposing frees them, so do not dispose it while an upload is running.
/// </summary>
internal sealed class PreparedBlob : IDisposable
{
    internal PreparedBlob(VerifiedBlobMetadata metadata, IBlobSource source, SliverBatch? slivers = null) =>
        (Metadata, Source, Slivers) = (metadata, source, slivers);

    /// <summary>The blob's metadata.</summary>
    public VerifiedBlobMetadata Metadata { get; }

    /// <summary>The blob's bytes.</summary>
    internal IBlobSource Source { get; }

    /// <summary>All slivers, or null if each upload has to encode them.</summary>
    internal SliverBatch? Slivers { get; }

    /// <inheritdoc/>
    public void Dispose() => Slivers?.Dispose();
}
