using System.Net;
using Walrus.Client.Http;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Collections;

/// <summary>
/// Limits the rate at which clients may probe blobs. A probe checks that a blob is still stored, and costs a request to every node.
/// </summary>
internal sealed class ProbeBudget(TimeProvider time)
{
    private static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(10);

    private readonly ClientBudget _eachClient = new(burst: 2000, perSecond: 200, maxWait: TimeSpan.FromSeconds(5), time);
    private readonly ClientBudget _allClients = new(burst: 6000, perSecond: 600, maxWait: TimeSpan.FromSeconds(1), time);
    private long _skippedAt;

    /// <summary>
    /// Charges the probes to the client's own budget, and then to a budget that all clients share. Returns false if the shared budget is
    /// used up. The caller must then answer without probing.
    /// </summary>
    /// <exception cref="RefusalException">The client has used up its own budget.</exception>
    public async Task<bool> TryPayAsync(IPAddress? client, int blobs, CancellationToken cancellationToken)
    {
        if (!await _eachClient.TryPayAsync(client, blobs, cancellationToken))
            throw Refusals.Ledger(ErrorStatus.ResourceExhausted, "TOO_MANY_REQUESTS", "too many probes; try again later");
        if (await _allClients.TryPayAsync(client: null, blobs, cancellationToken))
            return true;

        // The budget is used up, so skip the probe. Throwing would let anyone block publishing by exhausting this shared budget.
        Volatile.Write(ref _skippedAt, time.GetTimestamp());
        return false;
    }

    public string? FindProblem() => Volatile.Read(ref _skippedAt) is not 0 and var skipped && time.GetElapsedTime(skipped) < ReportTime
        ? "Clients probe too many blobs, so publishing may reuse a pack that the nodes have lost. Limit /v1/holdings at your proxy."
        : null;
}
