using System.Threading.RateLimiting;
using Walrus.Http;

namespace Walrus.S3.Catalog;

/// <summary>
/// Keeps a step from starting between the recording of a snapshot and the deletion of its changes. SQLite numbers the changes from 1 again
/// once their table is empty. A cursor from that interval would therefore skip the next changes.
/// </summary>
internal sealed class ChangeGate
{
    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);

    public ValueTask<RateLimitLease> EnterAsync(CancellationToken cancellationToken) => _oneAtATime.AcquireAsync(1, cancellationToken);
}
