using System.Buffers;
using Walrus.Client.Buffers;
using Walrus.Client.StorageNodes;
using Walrus.Core.Parameters;
using Walrus.Core.Slivers;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Services;

/// <summary>Serves a <see cref="SymbolBundle"/> with one read per sliver, from the first requested symbol to the last.</summary>
internal sealed class SymbolBundleRead
{
    private readonly SymbolBundle _request;
    private readonly int _symbolSize, _offset, _spanLength;

    /// <summary>Prepares a read of slivers whose stored form has <paramref name="sliverLength"/> bytes.</summary>
    /// <exception cref="StorageNodeRefusalException">RecoverySymbolOutOfRange, SliverCountExceedsLimit.</exception>
    public SymbolBundleRead(SymbolBundle request, RedStuffParameters parameters, int sliverLength)
    {
        int dataLength = Sliver.DataLength(sliverLength);
        _symbolSize = request.SymbolSize ?? Math.Max(dataLength / parameters.SymbolsPerSliver(request.Axis), 1);
        int symbols = dataLength / _symbolSize;
        int first = request.Symbols[0].Value, last = request.Symbols[^1].Value;
        if (last >= symbols)
            throw new StorageNodeRefusalException(
                StorageNodeReason.RecoverySymbolOutOfRange, $"symbol {last} is out of range: these slivers have {symbols}");
        _request = request;
        _offset = Sliver.DataOffset(dataLength) + first * _symbolSize;
        _spanLength = (last - first + 1) * _symbolSize;
        if (Bytes > SliverBundle.MaxBytes)
            throw new StorageNodeRefusalException(
                StorageNodeReason.SliverCountExceedsLimit, $"these symbols span {Bytes} bytes; the limit is {SliverBundle.MaxBytes}");
    }

    private int SlotLength => SymbolBundle.HeaderLength + _spanLength;

    private long Bytes => (long)_request.Pairs.Count * SlotLength;

    public ValueTask<IMemoryOwner<byte>> RunAsync(
        IPartialReads store, SliverKey[] keys, HeldSlivers held, CancellationToken cancellationToken) =>
        held.AnswerAsync(Bytes, () => ReadAsync(store, keys, held, cancellationToken), cancellationToken);

    private async ValueTask<PooledBytes> ReadAsync(
        IPartialReads store, SliverKey[] keys, HeldSlivers held, CancellationToken cancellationToken)
    {
        using PooledBytes answer = PooledBytes.Rent((int)Bytes);
        Memory<byte>[] spans = [.. keys.Select((_, i) => answer.Memory.Slice(i * SlotLength + SymbolBundle.HeaderLength, _spanLength))];
        bool[] isRead = await held.ReadPartsAsync(store, keys, _offset, spans, cancellationToken);
        int length = 0;
        for (int i = 0; i < keys.Length; i++)
        {
            if (isRead[i])
                length += WriteEntry(i, spans[i].Span, answer.Memory.Span[length..]);
        }

        return answer.Shorten(length);
    }

    /// <summary>
    /// Compacts the requested symbols in place. If there are no gaps, they are already in position and nothing is copied.
    /// </summary>
    private int WriteEntry(int sliver, ReadOnlySpan<byte> span, Span<byte> entry)
    {
        SymbolBundle.WriteHeader(_request.Pairs[sliver], entry);
        for (int i = 0; i < _request.Symbols.Count; i++)
        {
            ReadOnlySpan<byte> symbol = span.Slice((_request.Symbols[i].Value - _request.Symbols[0].Value) * _symbolSize, _symbolSize);
            symbol.CopyTo(entry[(SymbolBundle.HeaderLength + i * _symbolSize)..]);
        }

        return _request.EntryLength(_symbolSize);
    }
}
