using Walrus.Core.Identifiers;
using Walrus.Ledger.Epochs;

namespace Walrus.Ledger.Committees;

/// <summary>Specifies the committee from which a reader requests slivers.</summary>
internal enum ReadingCommittee
{
    /// <summary>The committee of the current epoch.</summary>
    Current,

    /// <summary>The previous committee, which still holds the blob while shards are being moved.</summary>
    Previous,
}

/// <summary>Chooses the committee to read a blob from.</summary>
internal static class ReadingRules
{
    /// <summary>
    /// Returns the committee that is certain to hold a blob. While shards are being moved, that is the previous committee for blobs that
    /// were certified before the move began.
    /// </summary>
    /// <param name="firstCertified">The epoch in which the blob was first certified.</param>
    /// <param name="current">The current epoch, as the reader knows it.</param>
    /// <param name="phase">The phase of that epoch.</param>
    /// <returns>Null if the blob was certified in a later epoch. The reader is then behind, and must refresh its committees.</returns>
    public static ReadingCommittee? CommitteeFor(Epoch firstCertified, Epoch current, EpochPhaseKind phase)
    {
        if (firstCertified > current)
            return null;
        bool moving = phase == EpochPhaseKind.ChangeSync;
        return moving && firstCertified < current ? ReadingCommittee.Previous : ReadingCommittee.Current;
    }
}
