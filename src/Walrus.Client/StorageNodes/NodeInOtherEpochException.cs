using Walrus.Core.Identifiers;

namespace Walrus.Client.StorageNodes;

/// <summary>
/// Thrown when a node responds for a different epoch than the requested epoch.
/// Correct nodes do so around an epoch change, because each follows the ledger at its own pace.
/// </summary>
internal sealed class NodeInOtherEpochException : StorageNodeException
{
    /// <summary>Creates the exception with the epoch that the node signed for and the expected epoch.</summary>
    public NodeInOtherEpochException(Uri node, Epoch spoken, Epoch asked) : base(node, $"It signs for epoch {spoken}, not for {asked}.") =>
        (Spoken, Asked) = (spoken, asked);

    /// <summary>The epoch that the node reported.</summary>
    public Epoch Spoken { get; }

    /// <summary>The requested epoch.</summary>
    public Epoch Asked { get; }

    /// <summary>Whether the node is behind the requested epoch, and may still catch up.</summary>
    public bool IsBehind => Spoken < Asked;
}
