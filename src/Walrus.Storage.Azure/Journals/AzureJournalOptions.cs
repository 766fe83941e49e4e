using System.Security.Cryptography;

namespace Walrus.Storage.Journals;

/// <summary>Settings of an <see cref="AzureLedgerJournal"/>.</summary>
public sealed record AzureJournalOptions
{
    /// <summary>The prefix of the journal's blob names; one container can hold several journals.</summary>
    public string Prefix { get; init; } = "ledger/";

    /// <summary>
    /// A segment is closed once it has reached this many bytes (4 MiB): as many are read before a writer appends, on a slow link too.
    /// </summary>
    public long SegmentBytes { get; init; } = 4 << 20;

    /// <summary>Blocks a segment may have; the service allows 50 000, of which one is kept for its end.</summary>
    public int SegmentBlocks { get; init; } = 49_999;

    /// <summary>
    /// Most bytes sent at once (1 MiB); every version of the service takes 4 MiB, and a slow link takes longer than callers wait.
    /// </summary>
    public int BlockBytes { get; init; } = 1 << 20;

    /// <summary>
    /// How often a reader other than the writer polls the journal.
    /// Each poll costs a request, so the interval doubles while the journal does not grow.
    /// </summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromMilliseconds(200);

    /// <summary>The longest pause between two looks, unless the reader hears that there is more.</summary>
    public TimeSpan MaxPollInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Clock of the poll interval.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Makes the identity of a new journal; from the operating system's generator.</summary>
    public Func<Guid> NewId { get; init; } = () => new Guid(RandomNumberGenerator.GetBytes(16));
}
