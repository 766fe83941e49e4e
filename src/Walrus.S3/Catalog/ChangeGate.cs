using System.Threading.RateLimiting;
using Walrus.Http;

namespace Walrus.S3.Catalog;

/// <summary>
/// Prevents a step of the name log from starting after a snapshot is recorded but before the snapshot's change rows are deleted. SQLite
/// restarts the change ids at 1 when the table is empty, so a change id read in that interval would make the log skip later changes.
/// </summary>
internal sealed class ChangeGate
{
    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);

    public ValueTask<RateLimitLease> EnterAsync(CancellationToken cancellationToken) => _oneAtATime.AcquireAsync(1, cancellationToken);
}
