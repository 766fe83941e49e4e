using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Walrus.Runtime.Http;
using Walrus.S3.Protocol.Requests;

namespace Walrus.S3.Protocol.Admission;

/// <summary>
/// Prevents expensive requests from starving others of CPU and memory. Work is measured in steps of about two nanoseconds and charged in
/// advance. Ordinary requests are free. Anonymous callers have their own budget, and so have presigned URLs and sessions together.
/// </summary>
/// <remarks>
/// A time limit would make the same request pass or fail with the load. A limit for each address would not work behind a proxy.
/// </remarks>
internal sealed class RequestBudget : IDisposable
{
    /// <summary>
    /// The maximum size of a request body that contains a list. It fits 10,000 parts with checksums, or 1000 keys in which every character
    /// is escaped.
    /// </summary>
    public const int MaxListBytes = 8 << 20;

    public const int MaxSettingBytes = 256 << 10;

    /// <summary>The cost of one row in the write transaction, for which all other writes wait.</summary>
    public const long StepsPerRow = 100_000;

    private const long StepsPerToken = 1000, FreeSteps = 200_000, MaxSteps = 250_000_000, StepsPerParsedByte = 16;
    private const int FreeBodyBytes = 8 << 10, PeriodsPerSecond = 4;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private readonly Share _signed = new(stepsPerSecond: 200_000_000, documentBytes: 64 << 20);
    private readonly Share _links = new(stepsPerSecond: 40_000_000, documentBytes: 16 << 20);
    private readonly Share _unsigned = new(stepsPerSecond: 40_000_000, documentBytes: 16 << 20);
    private readonly Lazy<TokenBucketRateLimiter> _refusals = CreateBucket(size: 2000, perSecond: 200);

    private sealed class Share(long stepsPerSecond, int documentBytes)
    {
        public Lazy<TokenBucketRateLimiter> Work { get; } = CreateBucket(TokensFor(MaxSteps), TokensFor(stepsPerSecond));

        public ConcurrencyLimiter Documents { get; } = Limiters.Create(documentBytes, waiting: int.MaxValue);
    }

    /// <summary>Waits until the caller's budget allows the given amount of work.</summary>
    public async ValueTask PayAsync(S3Request request, long steps)
    {
        if (steps <= FreeSteps)
            return;
        if (steps > MaxSteps)
        {
            throw S3Exception.InvalidRequest(
                "The bucket's rules would take too long to check this request. Send shorter headers, or fewer keys at a time.");
        }

        _ = await TryAcquireAsync(ShareOf(request).Work.Value, TokensFor(steps), request.Http) ?? throw Busy();
    }

    /// <summary>Buffers a small body in <see cref="S3Request.Document"/>. Its memory is charged until the request ends.</summary>
    public async Task ReadDocumentAsync(S3Request request, int maxBytes, bool checksumCoversBody = true)
    {
        // GET and HEAD requests without an access key may not have a body.
        bool hasKey = ShareOf(request) == _signed;
        maxBytes = !hasKey && request.Http.Request.Method is "GET" or "HEAD" ? 0 : maxBytes;
        long bytes = request.Body.Length ?? (HasBody(request.Http) ? maxBytes : 0);
        if (bytes > FreeBodyBytes && bytes <= maxBytes)
        {
            if (!hasKey)
                await PayAsync(request, bytes * StepsPerParsedByte);
            RateLimitLease memory = await TryAcquireAsync(ShareOf(request).Documents, (int)bytes, request.Http) ?? throw Busy();
            request.Response.RegisterForDispose(memory);
        }

        request.Document = await request.Body.ReadDocumentAsync(maxBytes, checksumCoversBody);
    }

    /// <summary>Delays the rejection of an unauthenticated request while there are too many such rejections.</summary>
    public async Task PayForRefusalAsync(HttpContext http) => await TryAcquireAsync(_refusals.Value, 1, http);

    /// <summary>
    /// Charges for draining the rest of the body, which lets the client see the response. Returns false if that costs too much.
    /// </summary>
    public bool TryPayForRest(HttpContext http)
    {
        long bytes = http.Request.ContentLength ?? (HasBody(http) ? MaxListBytes : 0);
        return bytes <= FreeBodyBytes || (bytes <= MaxSteps && _unsigned.Work.Value.AttemptAcquire(TokensFor(bytes)).IsAcquired);
    }

    public void Dispose()
    {
        Lazy<TokenBucketRateLimiter>[] buckets = [_signed.Work, _links.Work, _unsigned.Work, _refusals];
        foreach (Lazy<TokenBucketRateLimiter> bucket in buckets.Where(static bucket => bucket.IsValueCreated))
            bucket.Value.Dispose();
    }

    public static bool HasBody(HttpContext http) => http.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody != false;

    private static int TokensFor(long steps) => (int)(steps / StepsPerToken);

    private static S3Exception Busy() => S3Exception.SlowDown("The server has too many costly requests.");

    /// <summary>A bucket's timer wakes the process for good, so it starts only with the first costly request.</summary>
    private static Lazy<TokenBucketRateLimiter> CreateBucket(int size, int perSecond) => new(() => new(new TokenBucketRateLimiterOptions
    {
        TokenLimit = size,
        TokensPerPeriod = perSecond / PeriodsPerSecond,
        ReplenishmentPeriod = TimeSpan.FromSeconds(1) / PeriodsPerSecond,
        QueueLimit = int.MaxValue,
    }));

    /// <summary>Returns null if the wait is too long or the client has disconnected.</summary>
    private static async ValueTask<RateLimitLease?> TryAcquireAsync(RateLimiter limiter, int permits, HttpContext http)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted);
        limit.CancelAfter(MaxWait);
        try
        {
            return await limiter.AcquireAsync(permits, limit.Token) is { IsAcquired: true } lease ? lease : null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private Share ShareOf(S3Request request) => request.Caller switch
    {
        { Key: null } => _unsigned,
        { Session: null } when request.Header("Authorization") is not null => _signed,
        _ => _links,
    };
}
