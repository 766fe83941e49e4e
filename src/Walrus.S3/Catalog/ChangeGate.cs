using System.Threading.RateLimiting;
using Walrus.Runtime.Http;

namespace Walrus.S3.Catalog;

/// <summary>
/// Keeps <c>NameLog</c> from reading the catalog while a snapshot is being completed. Completing a snapshot empties the table
/// <c>change</c>, and SQLite then restarts its ids at 1. A log that remembered a higher id would skip the next changes.
/// </summary>
internal sealed class ChangeGate
{
    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);

    public ValueTask<RateLimitLease> EnterAsync(CancellationToken cancellationToken) => _oneAtATime.AcquireAsync(1, cancellationToken);
}
