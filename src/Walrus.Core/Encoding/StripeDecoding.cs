using Walrus.Core.ErasureCoding;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;

namespace Walrus.Core.Encoding;

/// <summary>
/// Decodes one stripe of a blob that uses the full encoding. A stripe takes the same range of symbols from every primary sliver, or from
/// every secondary sliver.
/// </summary>
internal sealed class StripeDecoding : IUnitWorker, IDisposable
{
    private readonly ErasurePattern _pattern;
    private readonly Memory<byte>[] _sources;
    private readonly int _symbolSize;
    private readonly LinePacking _packing;
    private readonly LineDecoder _decoder;

    private StripeDecoding(ErasurePattern pattern, Sliver[] pieces, Memory<byte>[] sources)
    {
        (_pattern, _sources, _symbolSize) = (pattern, sources, pieces[0].SymbolSize);
        _packing = new LinePacking(_symbolSize, maxLines: 1, LinePacking.TargetBytes / 2);
        _decoder = new LineDecoder(pattern, pieces, _packing);
    }

    /// <param name="pieces">
    /// The part of each input sliver that lies in this stripe, sorted by index. Pass exactly as many pieces as decoding requires.
    /// </param>
    /// <param name="sources">One buffer for each source sliver, which receives the decoded bytes.</param>
    public static void Run(RedStuffParameters parameters, Sliver[] pieces, Memory<byte>[] sources, EncodingOptions options)
    {
        foreach (Sliver piece in pieces.TakeWhile(piece => piece.Index.Value < sources.Length))
            piece.Data.CopyTo(sources[piece.Index.Value]);
        ErasurePattern pattern = LineDecoder.PatternOf(new CodeShape(sources.Length, parameters.Shards - sources.Length), pieces);
        if (pattern.MissingSources.Length > 0)
            ParallelWork.Run(pieces[0].Data.Length / pieces[0].SymbolSize, options, () => new StripeDecoding(pattern, pieces, sources));
    }

    public void Process(int unit)
    {
        for (int slice = 0; slice < _packing.Slices; slice++)
        {
            _decoder.Decode(unit, count: 1, slice);
            int offset = unit * _symbolSize + _packing.OffsetOf(slice);
            foreach (int missing in _pattern.MissingSources)
                _decoder.Read(missing, count: 1, slice, _sources[missing].Span[offset..], _symbolSize);
        }
    }

    public void Dispose() => _decoder.Dispose();
}
