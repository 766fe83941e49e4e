namespace Walrus.Storage.Journals;

/// <summary>Limits that apply to all journal implementations.</summary>
internal static class JournalLimits
{
    /// <summary>The maximum length of a record in bytes (16 MiB). Readers never allocate more.</summary>
    public const int RecordBytesMax = 16 << 20;

    internal static void Check(IReadOnlyList<ReadOnlyMemory<byte>> records)
    {
        ArgumentNullException.ThrowIfNull(records);
        foreach (ReadOnlyMemory<byte> record in records)
        {
            if (record.Length > RecordBytesMax)
                throw new ArgumentException($"A record of {record.Length} bytes is above the limit of {RecordBytesMax}.", nameof(records));
        }
    }
}
