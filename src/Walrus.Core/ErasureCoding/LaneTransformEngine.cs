using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Walrus.Core.ErasureCoding;

/// <summary>
/// Implements the transforms for one instruction set, by splitting them into passes of a few levels whose values stay in registers.
/// <typeparamref name="TSubfieldLane"/> uses the same tables, and handles the passes whose factors are all in the subfield. It may be the
/// same type as <typeparamref name="TLane"/>.
/// </summary>
internal sealed unsafe partial class LaneTransformEngine<TVector, TLane, TSubfieldLane> : TransformEngine
    where TVector : unmanaged
    where TLane : struct, ILane<TVector>
    where TSubfieldLane : struct, ILane<TVector>
{
    // Factors are even values below the size of the largest transform domain. 2048 positions are enough for up to 1000 shards.
    private const int LargestDomain = 2048;

    // The tables are never freed, because the engine lives as long as the process.
    private readonly byte* _tables = (byte*)NativeMemory.AlignedAlloc((nuint)(LargestDomain / 2 * TLane.TableSize), 64);

    public LaneTransformEngine()
    {
        for (int factor = 0; factor < LargestDomain; factor += 2)
            WriteTable((ushort)factor, Table(factor));
    }

    public override string Name => TLane.Name;

    public override int TableSize => TLane.TableSize;

    public override void WriteTable(ushort factor, byte* table) =>
        TLane.WriteTable(new Multiplier(factor, stackalloc ushort[Multiplier.Bits]), table);

    public override void Evaluate(byte* source, byte* target, PlaneLayout layout, int size, int first, int end, int delta)
    {
        // When delta is 0, the upper half has factor 0 and contributes nothing to the lower half.
        while (delta == 0 && size > 1 && end <= size / 2)
            size /= 2;
        // The truncated levels need a separate pass, so use them only if that saves a full pass.
        for (int levels = EdgeLevels(size, end); Passes(size >> levels) < Passes(size); levels = EdgeLevels(size, end))
        {
            size >>= levels;
            EvaluateEdge(levels, source, target, layout, size, delta);
            source = target;
        }

        EvaluateWhole(source, target, layout, size, first, end, delta);
    }

    public override void Interpolate(byte* planes, PlaneLayout layout, int size, int first, int end, int delta)
    {
        int levels = BitOperations.Log2((uint)size);
        for (int distance = 1; distance < size;)
        {
            int taken = NextPass(levels);
            levels -= taken;
            int span = distance << taken;
            for (int start = first & -span; start < end; start += span)
                InterpolateGroup(taken, planes, layout, distance, start, delta);
            distance = span;
        }
    }

    public override void Scale(byte* source, byte* target, PlaneLayout layout, int count, byte* table)
    {
        nint high = layout.Values;
        for (byte* end = target + (nint)layout.Stride * count; target < end; target += layout.Stride, source += layout.Stride)
        {
            for (nint i = 0; i < high; i += TLane.Width)
            {
                TVector lows = TLane.Load(source + i), highs = TLane.Load(source + i + high);
                TLane.Store(target + i, TLane.AddLow(default, lows, highs, table));
                TLane.Store(target + i + high, TLane.AddHigh(default, lows, highs, table));
            }
        }
    }

    public override void AddScaled(byte* source, byte* target, PlaneLayout layout, int count, byte* table)
    {
        nint high = layout.Values;
        for (byte* end = target + (nint)layout.Stride * count; target < end; target += layout.Stride, source += layout.Stride)
        {
            for (nint i = 0; i < high; i += TLane.Width)
            {
                TVector lows = TLane.Load(source + i), highs = TLane.Load(source + i + high);
                TLane.Store(target + i, TLane.AddLow(TLane.Load(target + i), lows, highs, table));
                TLane.Store(target + i + high, TLane.AddHigh(TLane.Load(target + i + high), lows, highs, table));
            }
        }
    }

    // This method is called rarely but on long inputs, so tiered compilation would take too long to optimize it.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public override void Add(byte* source, byte* target, PlaneLayout layout, int count)
    {
        nint length = (nint)layout.Stride * count;
        for (nint i = 0; i < length; i += TLane.Width)
            TLane.Store(target + i, TLane.Xor(TLane.Load(target + i), TLane.Load(source + i)));
    }

    private byte* Table(int factor) => _tables + (nint)(factor >> 1) * TLane.TableSize;

    // Returns the number of levels for the next pass. This is as many as fit in the registers, except that four levels are split into two
    // and two rather than three and one.
    private static int NextPass(int levels) => levels == 4 && TLane.MaxLevels == 3 ? 2 : Math.Min(levels, TLane.MaxLevels);

    // Returns whether all factors of a pass are in the subfield. Checking the first factor is enough, because the factors of the lowest
    // level lie between two consecutive multiples of a power of two, and higher levels use smaller factors.
    private static bool AreOfSubfield(int distance, int start, int delta) => (start + delta) / distance < CantorField.SubfieldSize;

    private void EvaluateWhole(byte* source, byte* target, PlaneLayout layout, int size, int first, int end, int delta)
    {
        // Compare the size with 1 instead of comparing its logarithm with 0. The JIT miscompiles the logarithm comparison on processors
        // without LZCNT, which yields wrong parity symbols (https://github.com/dotnet/runtime/issues/133783). DOTNET_EnableAVX2=0 hides
        // LZCNT too, and dynamic PGO makes the fault likely. Nothing in the codec may compare a logarithm or a count of zeros with 0.
        if (size == 1)
        {
            if (source != target)
                Buffer.MemoryCopy(source, target, layout.Stride, layout.Stride);
            return;
        }

        int levels = BitOperations.Log2((uint)size);
        for (int span = size; span > 1;)
        {
            int taken = NextPass(levels);
            levels -= taken;
            int distance = span >> taken;
            for (int start = first & -span; start < end; start += span)
                EvaluateGroup(taken, source, target, layout, distance, start, delta);
            source = target;
            span = distance;
        }
    }

    private void EvaluateGroup(int levels, byte* source, byte* target, PlaneLayout layout, int distance, int start, int delta)
    {
        if (AreOfSubfield(distance, start, delta))
            EvaluateGroup<TSubfieldLane>(levels, source, target, layout, distance, start, delta);
        else
            EvaluateGroup<TLane>(levels, source, target, layout, distance, start, delta);
    }

    private void EvaluateGroup<TFactors>(int levels, byte* source, byte* target, PlaneLayout layout, int distance, int start, int delta)
        where TFactors : struct, ILane<TVector>
    {
        source += (nint)start * layout.Stride;
        target += (nint)start * layout.Stride;
        nint step = (nint)distance * layout.Stride;
        byte* level0 = Table((start + delta) / distance);
        byte* level1 = Table((start + delta) / (2 * distance));
        byte* level2 = Table((start + delta) / (4 * distance));
        for (int i = 0; i < distance; i++, source += layout.Stride, target += layout.Stride)
        {
            if (levels == 1)
                Butterflies<TVector, TFactors>.Evaluate1(source, target, step, layout, level0);
            else if (levels == 2)
                Butterflies<TVector, TFactors>.Evaluate2(source, target, step, layout, level1, level0);
            else
                Butterflies<TVector, TFactors>.Evaluate3(source, target, step, layout, level2, level1, level0);
        }
    }

    private void InterpolateGroup(int levels, byte* planes, PlaneLayout layout, int distance, int start, int delta)
    {
        if (AreOfSubfield(distance, start, delta))
            InterpolateGroup<TSubfieldLane>(levels, planes, layout, distance, start, delta);
        else
            InterpolateGroup<TLane>(levels, planes, layout, distance, start, delta);
    }

    private void InterpolateGroup<TFactors>(int levels, byte* planes, PlaneLayout layout, int distance, int start, int delta)
        where TFactors : struct, ILane<TVector>
    {
        byte* group = planes + (nint)start * layout.Stride;
        nint step = (nint)distance * layout.Stride;
        byte* level0 = Table((start + delta) / distance);
        byte* level1 = Table((start + delta) / (2 * distance));
        byte* level2 = Table((start + delta) / (4 * distance));
        for (int i = 0; i < distance; i++, group += layout.Stride)
        {
            if (levels == 1)
                Butterflies<TVector, TFactors>.Interpolate1(group, step, layout, level0);
            else if (levels == 2)
                Butterflies<TVector, TFactors>.Interpolate2(group, step, layout, level1, level0);
            else
                Butterflies<TVector, TFactors>.Interpolate3(group, step, layout, level2, level1, level0);
        }
    }
}
