using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// Receives request bodies, limited by a concurrency limit and by the spool's capacity. No other resources are held while a client sends.
/// </summary>
internal sealed class UploadIntake(BodyLimit limit, SpoolSpace space, ConcurrencyLimiter limiter, TimeSpan silence, TimeProvider time)
{
    private const int LargestInMemory = 32 << 20;

    /// <summary>The maximum size of a body, or of all its parts together.</summary>
    public long MaxBytes => limit.Bytes;

    /// <summary>Receives the whole request body.</summary>
    /// <param name="admit">A check that can throw to reject the request. It runs after admission and before the body is read.</param>
    /// <exception cref="RefusalException">The body is too large or too slow, or there are too many uploads.</exception>
    /// <exception cref="SpoolFullException">The spool has no room for the body.</exception>
    public async Task<Upload> ReceiveAsync(HttpContext http, UploadBody body, Func<ValueTask>? admit = null)
    {
        long? announced = http.Request.ContentLength;
        RequireRoom(announced);
        IDisposable lease = Enter();
        Upload upload = new(lease, new BlobSpool(space, announced <= LargestInMemory ? LargestInMemory : BlobSpool.DefaultMemoryThreshold));
        try
        {
            if (admit is not null)
                await admit();
            await body.CopyToAsync(upload.Spool, limit, silence, time);
            return upload;
        }
        catch
        {
            await upload.DisposeAsync();
            throw;
        }
    }

    /// <summary>Receives one part of a body.</summary>
    /// <param name="write">Stores the bytes.</param>
    /// <param name="length">The number of bytes that were received in earlier parts.</param>
    /// <exception cref="RefusalException">The whole body is too large, the part is too slow, or there are too many uploads.</exception>
    /// <exception cref="SpoolFullException">The spool has no room for the part.</exception>
    public async Task AppendAsync(UploadBody body, Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> write, long length)
    {
        using IDisposable lease = Enter();
        await body.CopyToAsync(write, length, limit, silence, time);
    }

    /// <summary>Rejects a body that cannot fit, before the client sends it.</summary>
    /// <param name="announced">The body's length, if the client declared it.</param>
    /// <exception cref="RefusalException">The body is too large.</exception>
    /// <exception cref="SpoolFullException">The spool has no room for the body.</exception>
    public void RequireRoom(long? announced)
    {
        if (announced > limit.Bytes)
            throw new RefusalException(StatusCodes.Status413PayloadTooLarge, limit.Explain(announced));
        space.RequireDisk(announced > LargestInMemory ? announced.Value : 0);
    }

    private IDisposable Enter() => limiter.TryEnter()
        ?? throw new RefusalException(
            StatusCodes.Status429TooManyRequests, "the publisher is receiving too many requests; please try again later");
}

/// <summary>A fully received body. Disposing it frees its space and its upload slot.</summary>
internal sealed class Upload(IDisposable lease, BlobSpool spool) : IAsyncDisposable
{
    public BlobSpool Spool => spool;

    public async ValueTask DisposeAsync()
    {
        await spool.DisposeAsync();
        lease.Dispose();
    }
}
