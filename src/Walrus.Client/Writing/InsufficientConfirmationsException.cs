using System.Collections.Immutable;
using Walrus.Core.Identifiers;

namespace Walrus.Client.Writing;

/// <summary>Thrown when an upload ends without a quorum. Nodes keep the data that they received until the registration expires.</summary>
public sealed class InsufficientConfirmationsException : Exception
{
    /// <summary>Creates the exception with the result for each node.</summary>
    public InsufficientConfirmationsException(BlobId blob, int shards, ImmutableArray<NodeUploadResult> nodes)
        : base(Describe(blob, shards, nodes))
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

    private static int WeightOf(ImmutableArray<NodeUploadResult> nodes) =>
        nodes.Where(node => node.State == NodeUploadState.Confirmed).Sum(node => node.Member.Weight);

    private static string Describe(BlobId blob, int shards, ImmutableArray<NodeUploadResult> nodes)
    {
        IEnumerable<string> missing = nodes
            .Where(node => node.State != NodeUploadState.Confirmed)
            .Select(node => $"{node.Member.Name} ({node.Failure?.Message ?? "not finished"})");
        return $"Nodes with {WeightOf(nodes)} of {shards} shards confirmed blob {blob}, which is not a quorum. "
            + $"Missing: {string.Join("; ", missing)}.";
    }
}
