namespace Walrus.Core.Hashing;

/// <summary>The memory layout of the saved states of a number of messages. It is the same for every vector width.</summary>
internal static class LeafStateLayout
{
    /// <summary>The size in bytes of one message's chaining words.</summary>
    public const int WordsSize = 64;

    private const int MaxLanes = 8;

    /// <summary>The maximum number of messages whose states fit in a span.</summary>
    public const int MaxCount = int.MaxValue / (WordsSize + 1) - MaxLanes;

    /// <summary>Returns the offset of the area that holds the last byte of each message's slice.</summary>
    public static int LastBytesOffset(int count) => Padded(count) * WordsSize;

    /// <summary>Returns the total size in bytes.</summary>
    public static int Size(int count) => Padded(count) * (WordsSize + 1);

    private static int Padded(int count) => (count + MaxLanes - 1) / MaxLanes * MaxLanes;
}
