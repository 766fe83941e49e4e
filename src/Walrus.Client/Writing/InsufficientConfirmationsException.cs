using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Core.Parameters;

namespace Walrus.Client.Writing;

/// <summary>Thrown when an upload ends without a quorum. Nodes keep the data that they received until the registration expires.</summary>
internal sealed class InsufficientConfirmationsException : Exception
{
    /// <summary>Creates the exception with the result for each node.</summary>
    public InsufficientConfirmationsException(BlobId blob, int shards, ImmutableArray<NodeUploadResult> nodes)
        : this(Describe(blob, shards, nodes), blob, nodes)
    {
    }

    private InsufficientConfirmationsException(string message, BlobId blob, ImmutableArray<NodeUploadResult> nodes)
        : base(message)
    {
        BlobId = blob;
        Nodes = nodes;
    }

    /// <summary>The blob.</summary>
    public BlobId BlobId { get; }

    /// <summary>The result for each node, in committee order.</summary>
    public ImmutableArray<NodeUploadResult> Nodes { get; }

    /// <summary>The number of shards held by the nodes that confirmed.</summary>
    public int ConfirmedWeight => WeightOf(Nodes);

    /// <summary>Creates the exception for a column blob. If the failed nodes explain it, the unfinished nodes are not named.</summary>
    internal static InsufficientConfirmationsException ForColumnBlob(VerifiedBlobMetadata blob, ImmutableArray<NodeUploadResult> nodes)
    {
        NodeUploadResult[] failed = [.. nodes.Where(static node => node.State == NodeUploadState.Failed)];
        int left = blob.Parameters.Shards - failed.Sum(static node => node.Member.Weight);
        NodeUploadResult[] blamed = left < blob.Parameters.ShardsToCertify(blob.EncodingType)
            ? failed
            : [.. nodes.Where(static node => node.State != NodeUploadState.Confirmed)];
        string message = DescribeAbsent(blob.Parameters, blob.EncodingType, blamed.Select(Describe));
        if (ShardWeights.IsQuorum(blob.Parameters.Shards - blamed.Sum(static node => node.Member.Weight), blob.Parameters.Shards))
            message += " The other nodes are enough for the full encoding.";
        return new(message, blob.BlobId, nodes);
    }

    internal static string DescribeAbsent(RedStuffParameters parameters, EncodingType type, IEnumerable<string> nodes)
    {
        string needed = type == EncodingType.Compact
            ? "every storage node"
            : $"nodes with {parameters.ShardsToCertify(type)} of the {parameters.Shards} shards";
        return $"A {type.ToName()} blob needs {needed}. Absent: {string.Join("; ", nodes)}.";
    }

    private static string Describe(NodeUploadResult node) => $"{node.Member.Name} ({node.Failure?.Message ?? "not finished"})";

    private static int WeightOf(ImmutableArray<NodeUploadResult> nodes) =>
        nodes.Where(node => node.State == NodeUploadState.Confirmed).Sum(node => node.Member.Weight);

    private static string Describe(BlobId blob, int shards, ImmutableArray<NodeUploadResult> nodes)
    {
        IEnumerable<string> missing = nodes.Where(node => node.State != NodeUploadState.Confirmed).Select(Describe);
        return $"Nodes with {WeightOf(nodes)} of {shards} shards confirmed blob {blob}, which is not a quorum. "
            + $"Missing: {string.Join("; ", missing)}.";
    }
}
