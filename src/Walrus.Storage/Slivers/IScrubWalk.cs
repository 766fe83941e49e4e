namespace Walrus.Storage.Slivers;

/// <summary>An incremental scrub that can resume from a cursor. Not thread-safe.</summary>
internal interface IScrubWalk
{
    /// <summary>Loads the saved cursor, or returns an empty cursor if there is none.</summary>
    ValueTask<ScrubCursor> LoadAsync(CancellationToken cancellationToken) => ValueTask.FromResult(new ScrubCursor());

    /// <summary>Saves the cursor, if the store supports that. After a power failure, an earlier cursor may be loaded.</summary>
    ValueTask SaveAsync(ScrubCursor cursor) => ValueTask.CompletedTask;

    /// <summary>Checks one segment, or one page of blobs. A new <see cref="ScrubPass"/> starts at the beginning.</summary>
    Task<ScrubPass> StepAsync(ScrubPass pass, ScrubCallbacks callbacks, CancellationToken cancellationToken);
}

/// <summary>The callbacks that a scrub invokes.</summary>
/// <param name="OnRead">Called with the cost of each read in bytes. It throttles the scrub by delaying its completion.</param>
/// <param name="OnDamaged">Called for each damaged entry, after the store has dropped it.</param>
internal sealed record ScrubCallbacks(
    Func<long, CancellationToken, ValueTask> OnRead, Func<SliverCorruptedException, CancellationToken, ValueTask> OnDamaged);
