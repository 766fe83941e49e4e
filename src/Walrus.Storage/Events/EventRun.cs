namespace Walrus.Storage.Events;

/// <summary>Consecutive events of one block, as stored in an event log.</summary>
/// <param name="First">The position of the first event.</param>
/// <param name="Count">The number of events, which is at least one.</param>
/// <param name="Height">The height of the block. Heights never decrease from one run to the next.</param>
/// <param name="Bytes">The encoded events, which are opaque to the log.</param>
internal readonly record struct EventRun(ulong First, uint Count, ulong Height, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The maximum length of a run in bytes (16 MiB). Readers never allocate more.</summary>
    public const int BytesMax = 16 << 20;

    /// <summary>The position that follows the last event.</summary>
    public ulong End => First + Count;
}
