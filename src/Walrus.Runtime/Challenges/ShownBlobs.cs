using Walrus.Core.Identifiers;
using Walrus.Ledger;

namespace Walrus.Runtime.Challenges;

/// <summary>Ledger queries for the blobs that a storage challenge samples.</summary>
internal static class ShownBlobs
{
    /// <summary>
    /// Returns whether a blob was challenged in this epoch and has since been deleted or found invalid. The symbols of such a blob are
    /// still served until the dispute period ends.
    /// </summary>
    public static bool IsShown(this LedgerMachine machine, BlobId blob)
    {
        ArgumentNullException.ThrowIfNull(machine);
        return machine.ChallengeSchedule is { } schedule
            && machine.Head.Header.TimestampMs < schedule.EndMs
            && machine.Challenge.Rounds.Any(round => round.Opening?.Gone.Contains(blob) == true);
    }

    /// <summary>
    /// Returns the unencoded size of a blob in bytes, or 0 if it has no objects left, either inside or outside a storage pool.
    /// </summary>
    public static long LengthOf(this LedgerMachine machine, BlobId blob)
    {
        ArgumentNullException.ThrowIfNull(machine);
        return machine.RegistrationsOf(blob, limit: 1).Select(static item => (long)item.Size).FirstOrDefault();
    }
}
