namespace Walrus.Storage.Slivers;

/// <summary>A scrub in steps, which can continue from a cursor. For one caller at a time.</summary>
internal interface IScrubWalk
{
    /// <summary>The saved cursor; an empty one if there is none.</summary>
    ValueTask<ScrubCursor> LoadAsync(CancellationToken cancellationToken) => ValueTask.FromResult(new ScrubCursor());

    /// <summary>Saves the cursor, if the store has a place for it. After a power failure an earlier one may be found.</summary>
    ValueTask SaveAsync(ScrubCursor cursor) => ValueTask.CompletedTask;

    /// <summary>Checks one segment, or one page of blobs. A new <see cref="ScrubPass"/> starts at the beginning.</summary>
    Task<ScrubPass> StepAsync(ScrubPass pass, ScrubCallbacks callbacks, CancellationToken cancellationToken);
}

/// <summary>How a scrub reaches its caller.</summary>
/// <param name="OnRead">Gets the cost of each read in bytes. It sets the pace by making the scrub wait.</param>
/// <param name="OnDamaged">Gets each damaged entry, which the store has dropped.</param>
internal sealed record ScrubCallbacks(
    Func<long, CancellationToken, ValueTask> OnRead, Func<SliverCorruptedException, CancellationToken, ValueTask> OnDamaged);
