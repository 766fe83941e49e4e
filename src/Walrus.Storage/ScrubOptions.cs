namespace Walrus.Storage;

/// <summary>Options that limit how fast a store or journal is scanned for damage.</summary>
internal sealed record ScrubOptions
{
    /// <summary>The maximum number of bytes read per second. At the default of 32 MiB, 1 TiB takes nine hours.</summary>
    public long BytesPerSecond { get; init; } = 32 << 20;

    /// <summary>The bytes charged for each entry in addition to its length, to account for the lookup. The default is 4 KiB.</summary>
    public int BytesPerEntry { get; init; } = 4 << 10;

    /// <summary>The clock that is used for rate limiting.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
