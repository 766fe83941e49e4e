using System.Threading.RateLimiting;
using Walrus.Client.StorageNodes;

namespace Walrus.Node.Http;

/// <summary>Limits the concurrency of one kind of expensive request. Excess requests are rejected immediately (HTTP API 7.5).</summary>
internal sealed class RequestSlots(int count)
{
    private readonly ConcurrencyLimiter _limiter = Limiters.Create(count);
    private readonly string _refusal = $"this node is already serving {count} such requests; please try again later";

    /// <exception cref="StorageNodeRefusalException">Too many requests are in progress (Unavailable).</exception>
    public async Task UseAsync(Func<Task> request)
    {
        using IDisposable lease = _limiter.TryEnter() ?? throw new StorageNodeRefusalException(StorageNodeReason.Unavailable, _refusal);
        await request();
    }
}
