namespace Walrus.Core.Hashing;

/// <summary>
/// Scratch space for hashing two groups of messages, in stack memory that the caller allocates. This type aligns the memory to a cache
/// line, because message words that straddle two lines would reduce the speed by a tenth.
/// </summary>
internal readonly unsafe struct Workspace<TWord> where TWord : unmanaged
{
    /// <summary>The number of bytes to allocate for two groups of eight lanes, including padding for alignment.</summary>
    public const int Size = PreviousOffset + 64 + 63;

    private const int MessageOffset = 1024;
    private const int CarryOffset = MessageOffset + 2048;
    private const int EdgesOffset = CarryOffset + 128;
    private const int EdgeLanesOffset = EdgesOffset + 1024;
    private const int LeftsOffset = EdgeLanesOffset + 64;
    private const int RightsOffset = LeftsOffset + 128;
    private const int TargetsOffset = RightsOffset + 128;
    private const int PreviousOffset = TargetsOffset + 128;
    private readonly byte* _start;

    /// <summary>Creates a workspace in <paramref name="memory"/>, which must be <see cref="Size"/> bytes long.</summary>
    public Workspace(byte* memory) => _start = (byte*)(((nuint)memory + 63) & ~(nuint)63);

    /// <summary>The chaining values, with eight words per group.</summary>
    public TWord* State => (TWord*)_start;

    /// <summary>The current block of every message, with sixteen words per group.</summary>
    public TWord* Message => (TWord*)(_start + MessageOffset);

    /// <summary>The byte that precedes the first block of every message, with one word per group.</summary>
    public TWord* Carry => (TWord*)(_start + CarryOffset);

    /// <summary>A buffer of one block per lane of a group, for blocks that cannot safely be read in place.</summary>
    public byte* Edges => _start + EdgesOffset;

    /// <summary>The address of each lane's block in <see cref="Edges"/>.</summary>
    public byte** EdgeLanes => (byte**)(_start + EdgeLanesOffset);

    /// <summary>The address of each lane's symbol or left child.</summary>
    public byte** Lefts => (byte**)(_start + LeftsOffset);

    /// <summary>The address of each lane's right child.</summary>
    public byte** Rights => (byte**)(_start + RightsOffset);

    /// <summary>The address to which each lane's digest is written.</summary>
    public byte** Targets => (byte**)(_start + TargetsOffset);

    /// <summary>The two children that were hashed most recently.</summary>
    public byte* Previous => _start + PreviousOffset;
}
