using Walrus.Core.Identifiers;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// The node answers for a different epoch than the requested one.
/// Correct nodes do so around an epoch change, because each follows the ledger at its own pace.
/// </summary>
public sealed class NodeInOtherEpochException : StorageNodeException
{
    /// <summary>With the epoch that the node signed for and the one that was expected.</summary>
    public NodeInOtherEpochException(Uri node, Epoch spoken, Epoch asked) : base(node, $"It signs for epoch {spoken}, not for {asked}.") =>
        (Spoken, Asked) = (spoken, asked);

    /// <summary>The node's epoch, by its own word.</summary>
    public Epoch Spoken { get; }

    /// <summary>The epoch it was asked for.</summary>
    public Epoch Asked { get; }

    /// <summary>Whether the node may come to the epoch asked for yet.</summary>
    public bool IsBehind => Spoken < Asked;
}
