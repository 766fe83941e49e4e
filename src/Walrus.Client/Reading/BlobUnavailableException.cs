using System.Collections.Immutable;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Reading;

/// <summary>Thrown when too few nodes return the data that a read needs.</summary>
internal sealed class BlobUnavailableException : Exception
{
    /// <summary>Creates the exception with the error of each failed request.</summary>
    public BlobUnavailableException(BlobId blob, string what, IEnumerable<StorageNodeException> failures)
        : this(blob, what, [.. failures]) { }

    private BlobUnavailableException(BlobId blob, string what, ImmutableArray<StorageNodeException> failures)
        : base($"Blob {blob} cannot be read: {what}. {Describe(failures)}")
    {
        BlobId = blob;
        Failures = failures;
    }

    /// <summary>The blob.</summary>
    public BlobId BlobId { get; }

    /// <summary>The errors of the failed requests, in the order in which they occurred.</summary>
    public ImmutableArray<StorageNodeException> Failures { get; }

    /// <summary>Returns the distinct nodes that rejected a request for this reason.</summary>
    public IEnumerable<Uri> NodesRefusing(StorageNodeReason reason) => Failures
        .OfType<StorageNodeRefusedException>().Where(failure => failure.Reason == reason).Select(failure => failure.Node).Distinct();

    private static string Describe(ImmutableArray<StorageNodeException> failures) =>
        failures.IsEmpty ? "" : $"{failures.Length} requests failed, the last with: {failures[^1].Message}";
}
