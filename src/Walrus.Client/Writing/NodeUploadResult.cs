using Walrus.Client.Committees;

namespace Walrus.Client.Writing;

/// <summary>The state of an upload at one node.</summary>
internal enum NodeUploadState
{
    /// <summary>The node confirmed that it holds all its slivers.</summary>
    Confirmed,

    /// <summary>The upload to the node failed.</summary>
    Failed,

    /// <summary>The upload ended before this node had finished.</summary>
    Unfinished,
}

/// <summary>The result of an upload at one node.</summary>
/// <param name="Member">The node.</param>
/// <param name="State">The state of the upload at this node.</param>
/// <param name="Failure">The last failure, if any.</param>
internal sealed record NodeUploadResult(CommitteeMember Member, NodeUploadState State, Exception? Failure);
