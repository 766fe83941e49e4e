using System.Threading.RateLimiting;
using Walrus.Client.StorageNodes;

namespace Walrus.Node.Http;

/// <summary>Limits how many costly requests of one kind run at a time; the next is refused at once (HTTP API 7.5).</summary>
internal sealed class RequestSlots(int count)
{
    private readonly ConcurrencyLimiter _limiter = Limiters.Create(count);
    private readonly string _refusal = $"this node is already serving {count} such requests; please try again later";

    /// <exception cref="StorageNodeRefusalException">Unavailable.</exception>
    public async Task UseAsync(Func<Task> request)
    {
        using IDisposable lease = _limiter.TryEnter() ?? throw new StorageNodeRefusalException(StorageNodeReason.Unavailable, _refusal);
        await request();
    }
}
