using System.Runtime.CompilerServices;
using Walrus.Client.Buffers;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Client.StorageNodes;

/// <summary>Streams a shard sync response, holding at most one sliver in memory (data plane 7.6).</summary>
internal sealed class ShardSyncReader(Stream answer, int sliverLimit) : IAsyncDisposable
{
    private const int BufferBytes = 64 << 10;
    private const int TrailerLength = 2 * sizeof(ushort);
    private const int MaxUlebLength = 5;

    private readonly BufferedStream _bytes = new(answer, BufferBytes);
    private readonly byte[] _one = new byte[1];
    private readonly byte[] _number = new byte[MaxUlebLength];

    /// <exception cref="BcsException">The bytes are not canonical, a sliver is too long, or there are too many slivers.</exception>
    /// <exception cref="EndOfStreamException">The response is truncated.</exception>
    public async IAsyncEnumerable<SyncedSliver> ReadAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        ShardSyncFormat.RequireVersion(await ByteAsync(cancellationToken).ConfigureAwait(false));
        (int count, _) = await UlebAsync(cancellationToken).ConfigureAwait(false);
        if (count > ShardSyncFormat.MaxSlivers)
            throw new BcsException($"{count} slivers are too many for one response.");
        for (int i = 0; i < count; i++)
            yield return await SliverAsync(cancellationToken).ConfigureAwait(false);
        if (await _bytes.ReadAsync(_one, cancellationToken).ConfigureAwait(false) != 0)
            throw new BcsException("The response continues after its last sliver.");
    }

    /// <summary>Closes the response stream.</summary>
    public ValueTask DisposeAsync() => _bytes.DisposeAsync();

    private async Task<SyncedSliver> SliverAsync(CancellationToken cancellationToken)
    {
        byte[] id = new byte[Bytes32.Length];
        await _bytes.ReadExactlyAsync(id, cancellationToken).ConfigureAwait(false);
        byte axis = await ByteAsync(cancellationToken).ConfigureAwait(false);
        if (axis > (byte)Axis.Secondary)
            throw new BcsException($"{axis} is not an axis.");
        (int data, int prefix) = await UlebAsync(cancellationToken).ConfigureAwait(false);
        if ((long)prefix + data + TrailerLength > sliverLimit)
            throw new BcsException($"A sliver of {data} bytes is too long for this network.");
        PooledBytes body = PooledBytes.Rent(prefix + data + TrailerLength);
        try
        {
            _number.AsSpan(0, prefix).CopyTo(body.Memory.Span);
            await _bytes.ReadExactlyAsync(body.Memory[prefix..], cancellationToken).ConfigureAwait(false);
            return new SyncedSliver(new BlobId(id), (Axis)axis, body);
        }
        catch
        {
            body.Dispose();
            throw;
        }
    }

    private async Task<byte> ByteAsync(CancellationToken cancellationToken)
    {
        await _bytes.ReadExactlyAsync(_one, cancellationToken).ConfigureAwait(false);
        return _one[0];
    }

    private async Task<(int Value, int Length)> UlebAsync(CancellationToken cancellationToken)
    {
        int length = 0;
        do
        {
            if (length == MaxUlebLength)
                throw new BcsException("A length has too many bytes.");
            _number[length++] = await ByteAsync(cancellationToken).ConfigureAwait(false);
        }
        while (_number[length - 1] >= 0x80);
        BcsReader reader = new(_number.AsSpan(0, length));
        return (reader.Uleb(), length);
    }
}
