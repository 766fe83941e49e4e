using System.Security.Cryptography;

namespace Walrus.Storage.Journals;

/// <summary>Settings of a <see cref="LocalLedgerJournal"/>.</summary>
internal sealed record LocalJournalOptions
{
    private const long DefaultSegmentBytes = 64 << 20;

    /// <summary>A new segment file is started once the current one has reached this many bytes (64 MiB).</summary>
    public long SegmentBytes { get; init; } = DefaultSegmentBytes;

    /// <summary>
    /// Whether other processes may write the journal after this one stops ordering the ledger. If false, this process keeps the folder
    /// locked from the time it first becomes the writer until the journal is closed.
    /// </summary>
    public bool IsShared { get; init; }

    /// <summary>How often a reader that is not the writer polls for new records.</summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The clock that is used for polling.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Generates the id of a new journal. The default uses the operating system's random number generator.</summary>
    public Func<Guid> NewId { get; init; } = () => new Guid(RandomNumberGenerator.GetBytes(16));

    /// <summary>Returns the settings for a size limit. Only whole segments are deleted, so they must be much smaller than that.</summary>
    public static LocalJournalOptions Within(long limitBytes) => new() { SegmentBytes = Math.Min(DefaultSegmentBytes, limitBytes / 8) };
}
