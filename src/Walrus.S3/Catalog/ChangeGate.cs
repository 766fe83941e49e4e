using System.Threading.RateLimiting;
using Walrus.Http;

namespace Walrus.S3.Catalog;

/// <summary>
/// Keeps <c>NameLog</c> from reading the catalog between the recording of a snapshot and the deletion of that snapshot's rows from the
/// table <c>change</c>. SQLite restarts the ids at 1 once that table is empty. If the log remembered an id from before the deletion, it
/// would skip later changes.
/// </summary>
internal sealed class ChangeGate
{
    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);

    public ValueTask<RateLimitLease> EnterAsync(CancellationToken cancellationToken) => _oneAtATime.AcquireAsync(1, cancellationToken);
}
