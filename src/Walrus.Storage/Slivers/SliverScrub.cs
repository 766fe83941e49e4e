namespace Walrus.Storage.Slivers;

/// <summary>The totals of one scrub pass.</summary>
/// <param name="Entries">The number of metadata entries and slivers that were read.</param>
/// <param name="Bytes">The number of bytes that were read.</param>
/// <param name="Damaged">The number of damaged entries. The store has rewritten those that it could, and dropped the rest.</param>
internal sealed record ScrubReport(long Entries, long Bytes, long Damaged)
{
    internal ScrubReport Plus(ScrubReport other) => new(Entries + other.Entries, Bytes + other.Bytes, Damaged + other.Damaged);
}

/// <summary>
/// Reads the whole store at a set rate, to find damage while peers can still repair it, and before a reader needs the data.
/// </summary>
/// <param name="store">The store; others may use it concurrently.</param>
/// <param name="options">The rate limit.</param>
internal sealed class SliverScrub(ISliverStore store, ScrubOptions? options = null)
{
    private readonly ScrubOptions _options = options ?? new ScrubOptions();

    /// <summary>Runs one pass, checking each entry that is in the store when the pass reaches it.</summary>
    /// <param name="onDamaged">
    /// Called to repair each damaged entry, which the store has dropped. The scrub waits for it, and ends if it throws.
    /// </param>
    public async Task<ScrubReport> RunAsync(
        Func<SliverCorruptedException, CancellationToken, ValueTask> onDamaged, CancellationToken cancellationToken)
    {
        IScrubWalk walk = WalkOf(store);
        ScrubCallbacks callbacks = new(new ReadPace(_options).KeepAsync, onDamaged);
        ScrubPass pass = new();
        while (!pass.IsComplete)
            pass = await walk.StepAsync(pass, callbacks, cancellationToken);
        return pass.Skipped is { } cause ? throw new StoreUnreachableException(cause) : pass.Totals;
    }

    internal static IScrubWalk WalkOf(ISliverStore store) => store is IDiskStore disk ? disk.Scrub : new BlobOrderScrub(store);
}
