using System.Runtime.InteropServices;

namespace Walrus.Core.ErasureCoding;

/// <summary>
/// The precomputed decoding data that depends only on which symbols were received: their positions and their multiplication tables. This
/// type is immutable and thread-safe.
/// </summary>
internal sealed unsafe class ErasurePattern
{
    // Holds one table for each received symbol, missing source symbol and block difference. It is pinned so that kernels can use pointers
    // into it.
    private readonly byte[] _tables;
    private readonly int[] _tableOfSymbol;
    private readonly int[] _tableOfDifference;
    private readonly int[] _symbolAt;
    private readonly int[] _placeOfMissing;

    /// <summary>Creates the pattern from exactly k distinct code indices, in any order.</summary>
    public ErasurePattern(CodeShape shape, ReadOnlySpan<int> received, TransformEngine engine)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(received.Length, shape.Sources);
        Shape = shape;
        Engine = engine;
        MissingSources = FindMissing(shape, received);
        ErasureLocator locator = new(shape, received);
        DomainSize = locator.DomainSize;
        BlockSize = Math.Max(shape.ChunkSize, DomainSize / 4);
        int blocks = DomainSize / BlockSize;
        _tables = GC.AllocateUninitializedArray<byte>((received.Length + MissingSources.Length + blocks) * engine.TableSize, pinned: true);
        _tableOfSymbol = new int[shape.Symbols];
        _tableOfDifference = new int[blocks];
        _symbolAt = new int[DomainSize];
        _symbolAt.AsSpan().Fill(-1);
        int next = 0;
        foreach (int index in received)
        {
            _symbolAt[shape.Position(index)] = index;
            _tableOfSymbol[index] = Write(locator.FactorBefore(shape.Position(index)), ref next);
        }

        foreach (int index in MissingSources)
            _tableOfSymbol[index] = Write(locator.FactorAfter(shape.Position(index)), ref next);
        for (int difference = 1; difference < blocks; difference++)
            _tableOfDifference[difference] = Write(CantorField.Divide(1, (ushort)difference), ref next);
        Received = BlocksOf(received);
        Missing = BlocksOf(MissingSources);
        _placeOfMissing = new int[shape.Sources];
        foreach (int index in MissingSources)
        {
            int block = shape.Position(index) / BlockSize;
            _placeOfMissing[index] =
                shape.Position(index) + (Array.FindIndex(Missing, missing => missing.Number == block) - block) * BlockSize;
        }
    }

    public CodeShape Shape { get; }

    public TransformEngine Engine { get; }

    /// <summary>The number of positions in the whole transform.</summary>
    public int DomainSize { get; }

    /// <summary>
    /// The number of positions in a block, which is a power of two. There are at most four blocks, and each is transformed separately.
    /// </summary>
    public int BlockSize { get; }

    /// <summary>The code indices of the source symbols that were not received, in ascending order.</summary>
    public int[] MissingSources { get; }

    /// <summary>The blocks that hold received symbols.</summary>
    public PatternBlock[] Received { get; }

    /// <summary>The blocks that hold missing sources.</summary>
    public PatternBlock[] Missing { get; }

    /// <summary>Returns the code index of the symbol that was received at a position, or a negative value if there is none.</summary>
    public int ReceivedAt(int position) => _symbolAt[position];

    /// <summary>Returns the position of a missing source symbol when the blocks in <see cref="Missing"/> are stored contiguously.</summary>
    public int PlaceOf(int missing) => _placeOfMissing[missing];

    /// <summary>
    /// Returns the multiplication table for a symbol's factor. A received symbol is multiplied before the transforms, and a missing symbol
    /// is multiplied after them.
    /// </summary>
    public byte* TableOf(int codeIndex) => Table(_tableOfSymbol[codeIndex]);

    /// <summary>
    /// Returns the table for the factor by which one block's coefficients contribute to the derivative on another block.
    /// <paramref name="difference"/> is the XOR of the two block numbers.
    /// </summary>
    public byte* TableOfDifference(int difference) => Table(_tableOfDifference[difference]);

    private byte* Table(int offset) => (byte*)Marshal.UnsafeAddrOfPinnedArrayElement(_tables, offset);

    private int Write(ushort factor, ref int next)
    {
        int offset = next;
        Engine.WriteTable(factor, Table(offset));
        next += Engine.TableSize;
        return offset;
    }

    private PatternBlock[] BlocksOf(ReadOnlySpan<int> symbols)
    {
        List<PatternBlock> blocks = [];
        foreach (int position in symbols.ToArray().Select(Shape.Position).Order())
        {
            int number = position / BlockSize, within = position % BlockSize;
            if (blocks.Count == 0 || blocks[^1].Number != number)
                blocks.Add(new PatternBlock(number, within, within + 1));
            else
                blocks[^1] = blocks[^1] with { End = within + 1 };
        }

        return [.. blocks];
    }

    private static int[] FindMissing(CodeShape shape, ReadOnlySpan<int> received)
    {
        bool[] isPresent = new bool[shape.Symbols];
        foreach (int index in received)
        {
            if (isPresent[index])
                throw new ArgumentException($"Symbol {index} is given twice.", nameof(received));
            isPresent[index] = true;
        }

        return [.. Enumerable.Range(0, shape.Sources).Where(index => !isPresent[index])];
    }
}

/// <summary>A block of the transform domain, and the range of relevant positions within it.</summary>
/// <param name="Number">The index of the block.</param>
/// <param name="First">The first relevant position, relative to the start of the block.</param>
/// <param name="End">The position one past the last relevant position.</param>
internal readonly record struct PatternBlock(int Number, int First, int End);
