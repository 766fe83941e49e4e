using Walrus.Client.Buffers;

namespace Walrus.Client.StorageNodes;

/// <summary>Reads untrusted HTTP bodies with a size limit.</summary>
internal static class BoundedBody
{
    private const int FirstBuffer = 16 * 1024;

    /// <summary>Reads the whole body, or returns null if it exceeds <paramref name="limit"/> bytes.</summary>
    /// <exception cref="IOException">The body is shorter than its declared length.</exception>
    public static Task<PooledBytes?> ReadAsync(HttpContent content, int limit, CancellationToken cancellationToken) =>
        ReadAsync(content, limit, arrived: null, cancellationToken);

    /// <summary>
    /// Reads a body with an idle timeout, for callers without a deadline. <see cref="HttpClient.Timeout"/> covers only the headers of a
    /// streamed response.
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
        catch (OperationCanceledException ex) when (silence.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new IOException($"No data arrived for {maxSilence.TotalSeconds:0.###} s.", ex);
        }
    }

    /// <summary>Reads a body, and invokes a callback whenever bytes arrive.</summary>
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
        // Rent one extra byte, so that the end of the stream is detected without growing the buffer.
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
