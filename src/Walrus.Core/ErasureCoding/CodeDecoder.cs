using System.Numerics;
using Walrus.Core.Buffers;

namespace Walrus.Core.ErasureCoding;

/// <summary>
/// Recovers missing source symbols from exactly k received symbols (data plane 4.6), for all code words that are packed into a layout. This
/// type is not thread-safe, but threads can share an <see cref="ErasurePattern"/>.
/// </summary>
/// <remarks>
/// The transform over the whole domain consists of a transform over each block, plus upper levels of butterflies between whole blocks.
/// Because the derivative is linear, the upper levels collapse: the result for block i is the derivative of that block plus B_j / (i ^ j)
/// for every other block j, where B_j denotes the coefficients of block j alone. A multiple of B_i can be omitted, because its values are
/// zero wherever a source is missing. As a result, blocks without received symbols need no interpolation, and blocks without missing
/// sources need no evaluation.
/// </remarks>
internal sealed unsafe class CodeDecoder : IDisposable
{
    private readonly ErasurePattern _pattern;
    private readonly TransformEngine _engine;
    private readonly NativeMemoryBlock _memory;
    private readonly int _stride;

    /// <summary>Creates a decoder for symbols whose layout is no larger than <paramref name="largest"/>.</summary>
    public CodeDecoder(ErasurePattern pattern, PlaneLayout largest)
    {
        _pattern = pattern;
        _engine = pattern.Engine;
        _stride = largest.Stride;
        Layout = largest;
        _memory = NativePool.Rent(((pattern.Missing.Length + 1L) * pattern.BlockSize + 1) * largest.Stride);
    }

    /// <summary>The layout of the most recently decoded symbols.</summary>
    public PlaneLayout Layout { get; private set; }

    /// <summary>Reads all received symbols by their code index, and decodes the missing source symbols.</summary>
    public void Decode<TSymbols>(TSymbols symbols) where TSymbols : struct, ISourceSymbols
    {
        Layout = new PlaneLayout(symbols.Size / 2);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Layout.Stride, _stride, nameof(symbols));
        if (_pattern.Missing.Length == 0)
            return;
        for (int j = 0; j < _pattern.Received.Length; j++)
        {
            PatternBlock block = _pattern.Received[j];
            Absorb(symbols, block);
            for (int i = 0; i < _pattern.Missing.Length; i++)
            {
                int difference = block.Number ^ _pattern.Missing[i].Number;
                if (difference == 0)
                    AddDerivative(Sum(i), isFirst: j == 0);
                else
                    AddScaled(Sum(i), difference, isFirst: j == 0);
            }
        }

        for (int i = 0; i < _pattern.Missing.Length; i++)
        {
            PatternBlock block = _pattern.Missing[i];
            _engine.Evaluate(Sum(i), Sum(i), Layout, _pattern.BlockSize, block.First, block.End, block.Number * _pattern.BlockSize);
        }
    }

    /// <summary>Returns the planes of a missing source symbol. They are valid until the next call.</summary>
    public byte* Symbol(int missing)
    {
        byte* symbol = Sum(_pattern.Missing.Length + 1);
        _engine.Scale(
            _memory.Address + (nint)_pattern.PlaceOf(missing) * Layout.Stride, symbol, Layout, count: 1, _pattern.TableOf(missing));
        // The pattern owns the tables, so it must not be collected while they are in use.
        GC.KeepAlive(_pattern);
        return symbol;
    }

    /// <inheritdoc/>
    public void Dispose() => _memory.Dispose();

    // Returns the address of the sum for a block with missing source symbols. The buffer holds these sums first, then the block that is
    // being read, and then room for a single position.
    private byte* Sum(int index) => _memory.Address + (nint)index * _pattern.BlockSize * Layout.Stride;

    private byte* Block => Sum(_pattern.Missing.Length);

    private void Absorb<TSymbols>(TSymbols symbols, PatternBlock block) where TSymbols : struct, ISourceSymbols
    {
        int delta = block.Number * _pattern.BlockSize;
        byte* planes = Block;
        for (int i = 0; i < _pattern.BlockSize; i++, planes += Layout.Stride)
        {
            int symbol = _pattern.ReceivedAt(delta + i);
            if (symbol < 0)
            {
                new Span<byte>(planes, 2 * Layout.Values).Clear();
                continue;
            }

            symbols.Pack(symbol, planes, planes + Layout.Values);
            _engine.Scale(planes, planes, Layout, count: 1, _pattern.TableOf(symbol));
        }

        _engine.Interpolate(Block, Layout, _pattern.BlockSize, block.First, block.End, delta);
    }

    private void AddScaled(byte* sum, int difference, bool isFirst)
    {
        if (isFirst)
            _engine.Scale(Block, sum, Layout, _pattern.BlockSize, _pattern.TableOfDifference(difference));
        else
            _engine.AddScaled(Block, sum, Layout, _pattern.BlockSize, _pattern.TableOfDifference(difference));
    }

    // Adds the formal derivative of the current block to the sum. No multiplications are needed, because all constants of the derivative
    // are 1 in the transform's basis.
    private void AddDerivative(byte* sum, bool isFirst)
    {
        if (isFirst)
            new Span<byte>(sum, _pattern.BlockSize * Layout.Stride).Clear();
        for (int i = 1; i < _pattern.BlockSize; i++)
        {
            int width = 1 << BitOperations.TrailingZeroCount(i);
            _engine.Add(Block + (nint)i * Layout.Stride, sum + (nint)(i - width) * Layout.Stride, Layout, width);
        }
    }
}
