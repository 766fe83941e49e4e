using Walrus.Client.S3;
using Walrus.Core.Identifiers;

namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>Describes a backup, so that the simulation can predict what a restore must recover.</summary>
/// <param name="File">The path of the archive.</param>
/// <param name="Moment">The state of the buckets at the backup.</param>
/// <param name="Places">Each version's locations just before and after the backup. Maintenance may move a version in between.</param>
/// <param name="Blobs">The ids of S3's blobs on the backed-up ledger.</param>
/// <param name="Permanent">The encoded sizes of the permanent blobs on the backed-up ledger.</param>
/// <param name="Hold">The record that <c>--hold</c> created to protect the backup's blobs from deletion, or null.</param>
internal sealed record Archive(
    string File, Moment Moment, ILookup<ObjectVersion, Place> Places, HashSet<string> Blobs, Dictionary<ObjectId, long> Permanent,
    S3HoldBody? Hold)
{
    /// <summary>The versions that may be lost when this archive is restored. The manual documents each of these exceptions.</summary>
    public HashSet<ObjectVersion> Uncovered { get; } = [];

    /// <summary>
    /// Whether the server lacked the space to save the backup's hold in a snapshot. If the database is then lost, nothing protects the
    /// backup's blobs from deletion.
    /// </summary>
    public bool IsHoldUnsaved { get; init; }

    /// <summary>The blobs that <c>Hold</c> may protect from deletion.</summary>
    public HashSet<string?> HeldBlobs { get; } = [.. from places in Places from place in places select place.Blob];

    public void Uncover(Func<ObjectVersion, Place, bool> applies) =>
        Uncovered.UnionWith(from places in Places from place in places where applies(places.Key, place) select places.Key);
}
