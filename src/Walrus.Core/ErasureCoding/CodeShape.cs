using System.Numerics;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Core.ErasureCoding;

/// <summary>Determines which symbols occupy the first chunk of the transform domain (data plane 4.3).</summary>
internal enum CodeRate
{
    /// <summary>The recovery symbols come first, followed by the source symbols in chunks of pow2(recoveries).</summary>
    High,

    /// <summary>The source symbols come first, followed by the recovery symbols in chunks of pow2(sources).</summary>
    Low,
}

/// <summary>
/// Describes a systematic code: the numbers of source and recovery symbols, and their positions in the transform domain (data plane 4.3).
/// Code indices start with the source symbols, so index k + r is recovery symbol r.
/// </summary>
internal readonly record struct CodeShape
{
    public CodeShape(int sources, int recoveries)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(sources, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(recoveries, 1);
        Sources = sources;
        Recoveries = recoveries;
        uint a = BitOperations.RoundUpToPowerOf2((uint)sources);
        uint b = BitOperations.RoundUpToPowerOf2((uint)recoveries);
        bool high = a > b || (a == b && sources <= recoveries);
        Rate = high ? CodeRate.High : CodeRate.Low;
        ChunkSize = (int)(high ? b : a);
    }

    /// <summary>
    /// Returns the code that expands slivers of <paramref name="axis"/>. A primary sliver is expanded with the secondary code.
    /// </summary>
    public static CodeShape ForSliver(RedStuffParameters parameters, Axis axis)
    {
        int sources = parameters.SymbolsPerSliver(axis);
        return new CodeShape(sources, parameters.Shards - sources);
    }

    /// <summary>The number of source symbols, k.</summary>
    public int Sources { get; }

    /// <summary>The number of recovery symbols, r.</summary>
    public int Recoveries { get; }

    /// <summary>The total number of symbols, k + r.</summary>
    public int Symbols => Sources + Recoveries;

    public CodeRate Rate { get; }

    /// <summary>The chunk size c, which is a power of two.</summary>
    public int ChunkSize { get; }

    /// <summary>The position one past the last source or recovery symbol.</summary>
    public int End => ChunkSize + (Rate == CodeRate.High ? Sources : Recoveries);

    /// <summary>Returns the position of a symbol in the transform domain.</summary>
    public int Position(int codeIndex)
    {
        bool isSource = codeIndex < Sources;
        bool isFirst = isSource == (Rate == CodeRate.Low);
        int within = isSource ? codeIndex : codeIndex - Sources;
        return isFirst ? within : ChunkSize + within;
    }
}
