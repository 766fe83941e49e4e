using Walrus.Client.Buffers;

namespace Walrus.Client.StorageNodes;

/// <summary>Reads bodies whose length the sender decides, up to a limit and never further.</summary>
internal static class BoundedBody
{
    private const int FirstBuffer = 16 * 1024;

    /// <summary>The whole body, or null when it is longer than <paramref name="limit"/> bytes.</summary>
    /// <exception cref="IOException">It ends before the length it declared.</exception>
    public static Task<PooledBytes?> ReadAsync(HttpContent content, int limit, CancellationToken cancellationToken) =>
        ReadAsync(content, limit, arrived: null, cancellationToken);

    /// <summary>
    /// The same for a caller without a deadline: <see cref="HttpClient.Timeout"/> ends with the headers of a streamed answer.
    /// </summary>
    /// <exception cref="IOException">The body ends early, or no byte of it arrives for <paramref name="maxSilence"/>.</exception>
    public static async Task<PooledBytes?> ReadAsync(
        HttpContent content, int limit, TimeSpan maxSilence, CancellationToken cancellationToken)
    {
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        silence.CancelAfter(maxSilence);
        try
        {
            return await ReadAsync(content, limit, () => silence.CancelAfter(maxSilence), silence.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException stalled) when (silence.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new IOException($"No data arrived for {maxSilence.TotalSeconds:0.###} s.", stalled);
        }
    }

    /// <summary>The same, with a call whenever bytes have arrived.</summary>
    public static async Task<PooledBytes?> ReadAsync(HttpContent content, int limit, Action? arrived, CancellationToken cancellationToken)
    {
        long? declared = content.Headers.ContentLength;
        if (declared > limit)
            return null;
        Stream stream = await content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        await using (stream.ConfigureAwait(false))
        {
            int capacity = (int?)declared ?? Math.Min(FirstBuffer, limit);
            PooledBytes? body = await ReadAsync(stream, capacity, limit, arrived, cancellationToken).ConfigureAwait(false);
            if (body?.Memory.Length < declared)
            {
                body.Dispose();
                throw new IOException($"The response ends early, before {declared} bytes.");
            }

            return body;
        }
    }

    private static async Task<PooledBytes?> ReadAsync(
        Stream stream, int capacity, int limit, Action? arrived, CancellationToken cancellationToken)
    {
        // One byte more than expected: the end of the stream shows without growing the buffer.
        PooledBytes buffer = PooledBytes.Rent(capacity + 1);
        try
        {
            int length = 0;
            while (await stream.ReadAsync(buffer.Memory[length..], cancellationToken).ConfigureAwait(false) is var read and > 0)
            {
                arrived?.Invoke();
                length += read;
                if (length > limit)
                    return null;
                if (length == buffer.Memory.Length)
                    buffer = Grow(buffer, (int)Math.Min(2L * length, limit + 1L));
            }

            return buffer.Shorten(length);
        }
        finally
        {
            buffer.Dispose();
        }
    }

    private static PooledBytes Grow(PooledBytes small, int capacity)
    {
        PooledBytes large = PooledBytes.Rent(capacity);
        small.Memory.CopyTo(large.Memory);
        small.Dispose();
        return large;
    }
}
