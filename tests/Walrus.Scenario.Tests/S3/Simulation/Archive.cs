using Walrus.Client.S3;
using Walrus.Core.Identifiers;

namespace Walrus.S3.Tests.Simulation;

/// <summary>What the model knows about a backup.</summary>
/// <param name="File">The path of the archive.</param>
/// <param name="Moment">The state of the buckets at the backup.</param>
/// <param name="Places">Where the versions were just before and just after the backup, because maintenance goes on meanwhile.</param>
/// <param name="Blobs">The blobs that its ledger knows.</param>
/// <param name="Permanent">The encoded sizes of the permanent blobs on its ledger.</param>
/// <param name="Hold">Its hold, if it has one.</param>
internal sealed record Archive(
    string File, Moment Moment, ILookup<ObjectVersion, Place> Places, HashSet<string> Blobs, Dictionary<ObjectId, long> Permanent,
    S3HoldBody? Hold)
{
    /// <summary>The versions that one of the manual's exceptions has taken out of this archive's promise.</summary>
    public HashSet<ObjectVersion> Uncovered { get; } = [];

    /// <summary>Whether no snapshot had room for its hold. The command then warns that the hold depends on the database.</summary>
    public bool IsHoldUnsaved { get; init; }

    /// <summary>The blobs that its hold may keep.</summary>
    public HashSet<string?> HeldBlobs { get; } = [.. from places in Places from place in places select place.Blob];

    public void Uncover(Func<ObjectVersion, Place, bool> applies) =>
        Uncovered.UnionWith(from places in Places from place in places where applies(places.Key, place) select places.Key);
}
