using Walrus.Core.Identifiers;
using Walrus.Ledger;

namespace Walrus.Grains.Challenges;

/// <summary>Ledger queries about the blobs that a storage challenge asks for.</summary>
public static class ShownBlobs
{
    /// <summary>
    /// Whether a blob was asked for in this epoch and has been deleted or found invalid since:
    /// its symbols are still served until disputes are closed.
    /// </summary>
    public static bool IsShown(this LedgerMachine machine, BlobId blob)
    {
        ArgumentNullException.ThrowIfNull(machine);
        return machine.ChallengeSchedule is { } schedule
            && machine.Head.Header.TimestampMs < schedule.EndMs
            && machine.Challenge.Rounds.Any(round => round.Opening?.Gone.Contains(blob) == true);
    }

    /// <summary>Unencoded bytes of a blob; 0 when no object of it is left, in a storage pool or outside.</summary>
    public static long LengthOf(this LedgerMachine machine, BlobId blob)
    {
        ArgumentNullException.ThrowIfNull(machine);
        return machine.RegistrationsOf(blob, limit: 1).Select(static item => (long)item.Size).FirstOrDefault();
    }
}
