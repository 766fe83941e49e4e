using System.Threading.RateLimiting;

namespace Walrus.Http;

/// <summary>
/// Load limits of routes (HTTP API 3). Dispose a lease before waiting for the client, or a few slow clients keep all others out.
/// </summary>
internal static class Limiters
{
    /// <summary>A limiter that serves waiting requests in order of arrival. It holds no resources and need not be disposed.</summary>
    public static ConcurrencyLimiter Create(int running, int waiting = 0)
    {
        ConcurrencyLimiter limiter = new(new ConcurrencyLimiterOptions { PermitLimit = Math.Max(running, 1), QueueLimit = waiting });
        // A limit of zero closes a route, but a limiter needs at least one permit: it is never returned.
        if (running <= 0)
            _ = limiter.AttemptAcquire();
        return limiter;
    }

    /// <summary>A lease, or null if none is free now.</summary>
    public static IDisposable? TryEnter(this ConcurrencyLimiter limiter) =>
        limiter.AttemptAcquire() is { IsAcquired: true } lease ? lease : null;

    /// <summary>Waits for a lease; null if the queue is full.</summary>
    public static async ValueTask<IDisposable?> TryEnterAsync(this ConcurrencyLimiter limiter, CancellationToken cancellationToken) =>
        await limiter.AcquireAsync(1, cancellationToken) is { IsAcquired: true } lease ? lease : null;
}
