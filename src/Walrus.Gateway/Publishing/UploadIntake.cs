using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Walrus.Storage.Spooling;

namespace Walrus.Gateway.Publishing;

/// <summary>
/// Takes in bodies: so many at a time, and as many bytes as the spool has room for. Nothing else is held while a client sends.
/// </summary>
internal sealed class UploadIntake(BodyLimit limit, SpoolSpace space, ConcurrencyLimiter limiter, TimeSpan silence, TimeProvider time)
{
    private const int LargestInMemory = 32 << 20;

    /// <summary>Most bytes of a body, or of the parts of one.</summary>
    public long MaxBytes => limit.Bytes;

    /// <summary>The request's body, once all of it is here.</summary>
    /// <param name="http">The request.</param>
    /// <param name="body">Its body.</param>
    /// <param name="admit">Refuses by throwing, when there is room and before anything is sent.</param>
    /// <exception cref="RefusalException">It is too long, comes too slowly, or there are too many.</exception>
    /// <exception cref="SpoolFullException">There is no room for it.</exception>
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

    /// <summary>Takes in a part of a body.</summary>
    /// <param name="body">The part.</param>
    /// <param name="write">Keeps it.</param>
    /// <param name="length">Bytes that came before.</param>
    /// <exception cref="RefusalException">The whole is too long, comes too slowly, or there are too many.</exception>
    /// <exception cref="SpoolFullException">There is no room for it.</exception>
    public async Task AppendAsync(UploadBody body, Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> write, long length)
    {
        using IDisposable lease = Enter();
        await body.CopyToAsync(write, length, limit, silence, time);
    }

    /// <summary>Refuses a body that has no chance before it is sent.</summary>
    /// <param name="announced">Its length, if the client has said so.</param>
    /// <exception cref="RefusalException">It is too long.</exception>
    /// <exception cref="SpoolFullException">There is no room for it.</exception>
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

/// <summary>A body that is here; disposing makes room for another.</summary>
internal sealed class Upload(IDisposable lease, BlobSpool spool) : IAsyncDisposable
{
    public BlobSpool Spool => spool;

    public async ValueTask DisposeAsync()
    {
        await spool.DisposeAsync();
        lease.Dispose();
    }
}
