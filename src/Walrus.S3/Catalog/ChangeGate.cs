using System.Threading.RateLimiting;
using Walrus.Http;

namespace Walrus.S3.Catalog;

/// <summary>
/// After a snapshot is recorded, its rows are deleted from the table <c>change</c>. This gate keeps <c>NameLog</c> from reading the catalog
/// between those two steps. SQLite restarts the ids at 1 once the table is empty. If the log remembered an id from before the deletion, it
/// would skip later changes.
/// </summary>
internal sealed class ChangeGate
{
    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);

    public ValueTask<RateLimitLease> EnterAsync(CancellationToken cancellationToken) => _oneAtATime.AcquireAsync(1, cancellationToken);
}
