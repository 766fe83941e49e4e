using System.Security.Cryptography;

namespace Walrus.Storage.Azure.Journals;

/// <summary>Settings of an <see cref="AzureLedgerJournal"/>.</summary>
internal sealed record AzureJournalOptions
{
    /// <summary>The prefix of the journal's blob names; one container can hold several journals.</summary>
    public string Prefix { get; init; } = "ledger/";

    /// <summary>
    /// The size in bytes at which a segment is closed (4 MiB). A new writer reads up to this much before it can append, even over a slow
    /// link.
    /// </summary>
    public long SegmentBytes { get; init; } = 4 << 20;

    /// <summary>The maximum number of blocks in a segment. The service allows 50,000, and one is reserved for the seal.</summary>
    public int SegmentBlocks { get; init; } = 49_999;

    /// <summary>
    /// The maximum number of bytes per request (1 MiB). Every service version accepts 4 MiB, but over a slow link that would exceed
    /// callers' timeouts.
    /// </summary>
    public int BlockBytes { get; init; } = 1 << 20;

    /// <summary>
    /// How often a reader other than the writer polls the journal.
    /// Each poll costs a request, so the interval doubles while the journal does not grow.
    /// </summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>The maximum interval between polls. A reader polls sooner if it is told that there are new records.</summary>
    public TimeSpan MaxPollInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The clock that is used for polling.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Generates the id of a new journal. The default uses the operating system's random number generator.</summary>
    public Func<Guid> NewId { get; init; } = () => new Guid(RandomNumberGenerator.GetBytes(16));
}
