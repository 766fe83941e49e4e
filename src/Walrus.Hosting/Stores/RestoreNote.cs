using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;

namespace Walrus.Hosting.Stores;

/// <summary>
/// What a restore leaves beside the journal, where every process of a cluster finds it. It is a date, and a line of JSON if there is more
/// to say. Release 1.6 reads only a bare date, and otherwise refuses to start, which keeps it away from blobs that are not back yet.
/// </summary>
internal sealed record RestoreNote([property: JsonIgnore] DateTimeOffset Time)
{
    /// <summary>Whether the operator has said that this server replaces the one that was backed up. Otherwise it may be a drill.</summary>
    public bool ReplacesOriginal { get; init; }

    /// <summary>How far the blobs have come back from a backup's target. It is null if the restore relied on the nodes' disks.</summary>
    public RefillState? Refill { get; init; }

    /// <summary>Returns null for the text of an unfinished restore.</summary>
    public static RestoreNote? TryParse(string text)
    {
        string[] lines = text.Split('\n', 2, StringSplitOptions.TrimEntries);
        if (!DateTimeOffset.TryParse(lines[0], CultureInfo.InvariantCulture, out DateTimeOffset time))
            return null;
        try
        {
            return lines is [_, { Length: > 0 } json]
                ? JsonSerializer.Deserialize<RestoreNote>(json, JsonSerializerOptions.Web)! with { Time = time }
                : new RestoreNote(time);
        }
        catch (JsonException exception)
        {
            throw new InvalidDataException("The note `restored` beside the ledger's journal is damaged. Restore again.", exception);
        }
    }

    public string Format()
    {
        string date = Time.ToString("O", CultureInfo.InvariantCulture);
        return this == new RestoreNote(Time) ? date : $"{date}\n{JsonSerializer.Serialize(this, JsonSerializerOptions.Web)}";
    }
}

/// <summary>The progress of a walk over the restored ledger's blobs, in the order of the events that certified them.</summary>
/// <param name="Backup">The number of the backup in its target.</param>
internal sealed record RefillState(string Network, long Backup, DateTimeOffset Taken)
{
    /// <summary>The position from which the walk continues.</summary>
    public ulong Next { get; init; }

    /// <summary>The position after the last restored event. It is null until the server has started.</summary>
    public ulong? Until { get; init; }

    public long Blobs { get; init; }

    public long TotalBlobs { get; init; }

    public long Bytes { get; init; }

    public long TotalBytes { get; init; }

    /// <summary>The blobs that the target lacks, or has only with damage.</summary>
    public ImmutableList<BlobId> Lost { get; init; } = [];

    /// <summary>The blobs that the backup has left out, because they were deleted or blocked while it ran.</summary>
    public ImmutableList<BlobId> Deleted { get; init; } = [];

    public bool IsFinished { get; init; }

    public string Describe() => Until is null
        ? "no blobs yet"
        : $"{HumanText.Number(Blobs)} of {HumanText.Count(TotalBlobs, "blob")}, {HumanText.Size(Bytes)} of {HumanText.Size(TotalBytes)}";
}
