using System.Threading.RateLimiting;
using Walrus.Http;

namespace Walrus.S3.Catalog;

/// <summary>
/// Taking a snapshot ends with two steps: recording it, and deleting the saved changes from the table <c>change</c>. Once that table is
/// empty, SQLite restarts its ids at 1. If <c>NameLog</c> read the catalog between the two steps, it would remember a high id and skip
/// later changes with lower ids. This gate prevents such a read.
/// </summary>
internal sealed class ChangeGate
{
    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);

    public ValueTask<RateLimitLease> EnterAsync(CancellationToken cancellationToken) => _oneAtATime.AcquireAsync(1, cancellationToken);
}
