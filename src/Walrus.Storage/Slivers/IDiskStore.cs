namespace Walrus.Storage.Slivers;

/// <summary>A store that keeps its data, or at least its index, on one local disk.</summary>
internal interface IDiskStore
{
    /// <summary>The store's folder.</summary>
    string Location { get; }

    /// <summary>A mark that identifies all data that is currently durable.</summary>
    StoreMark Mark { get; }

    /// <summary>Scrubs the store in on-disk order.</summary>
    IScrubWalk Scrub { get; }

    /// <summary>Whether segment compaction is paused.</summary>
    bool IsPaused { get; set; }

    /// <summary>Checks whether the store still has the data that it had at an earlier mark, apart from deleted blobs and shards.</summary>
    StoreContinuity CompareWith(StoreMark earlier);
}

/// <summary>Identifies the state of a store at a point in time.</summary>
/// <param name="Store">The store's id.</param>
/// <param name="Index">Changes when the index is rebuilt.</param>
/// <param name="Opening">Changes when the store is opened.</param>
/// <param name="Durable">The position up to which the log was durable.</param>
/// <param name="LastLoss">The log's end position at the time when the store last dropped an entry.</param>
internal readonly record struct StoreMark(Guid Store, Guid Index, Guid Opening, ulong Durable, ulong LastLoss);

/// <summary>How a store relates to an earlier <see cref="StoreMark"/>, from best to worst.</summary>
internal enum StoreContinuity
{
    Unbroken,

    /// <summary>
    /// Entries may have been lost without notice, because the index was rebuilt or an earlier process dropped damaged entries.
    /// </summary>
    Doubtful,

    /// <summary>The store has been replaced, has been restored from an older copy, or has lost segments.</summary>
    Lost,
}
