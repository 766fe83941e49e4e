using System.Threading.RateLimiting;

namespace Walrus.Runtime.Http;

/// <summary>
/// Concurrency limits for routes (HTTP API 3). Dispose a lease before waiting for the client, or a few slow clients can block all others.
/// </summary>
internal static class Limiters
{
    /// <summary>Creates a limiter that serves waiting requests in order of arrival. It does not need to be disposed.</summary>
    public static ConcurrencyLimiter Create(int running, int waiting = 0)
    {
        ConcurrencyLimiter limiter = new(new ConcurrencyLimiterOptions { PermitLimit = Math.Max(running, 1), QueueLimit = waiting });
        // A limit of zero closes a route. A limiter needs at least one permit, so acquire that permit and never return it.
        if (running <= 0)
            _ = limiter.AttemptAcquire();
        return limiter;
    }

    /// <summary>Acquires a lease without waiting, or returns null if none is available.</summary>
    public static IDisposable? TryEnter(this ConcurrencyLimiter limiter) =>
        limiter.AttemptAcquire() is { IsAcquired: true } lease ? lease : null;

    /// <summary>Waits for a lease, or returns null if the queue is full.</summary>
    public static async ValueTask<IDisposable?> TryEnterAsync(this ConcurrencyLimiter limiter, CancellationToken cancellationToken) =>
        await limiter.AcquireAsync(1, cancellationToken) is { IsAcquired: true } lease ? lease : null;
}
