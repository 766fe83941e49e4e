using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;

namespace Walrus.Gateway.Publishing;

/// <summary>Either the outcome of a compact store, or the reason why the blob cannot be stored as a compact blob now.</summary>
internal sealed record CompactAttempt(PublishOutcome? Outcome, string? Obstacle);

// These stores are for callers that can use either encoding, and would rather give up on a compact blob than wait for a node.
internal sealed partial class Publisher
{
    /// <summary>Returns the reason why a compact store would fail now, or null if none is known.</summary>
    public async ValueTask<string?> FindCompactObstacleAsync(CancellationToken cancellationToken) =>
        replica.Read(static machine => machine.ExplainNoCompactBlobs())
        ?? await uploader.DescribeAbsentNodesAsync(committees.Current, replica.Deadlines.OutageProbe, cancellationToken);

    /// <summary>
    /// Stores a deletable compact blob, unless a node is known to be down, fails or stalls. A failed attempt deletes its registration, so
    /// the account gets the reservation back for <see cref="StoreRequest.Space"/> to reuse.
    /// </summary>
    public async Task<CompactAttempt> TryStoreCompactAsync(
        IBlobSource source, StoreRequest request, Arrival arrival, CancellationToken cancellationToken)
    {
        if (request.Permanent)
            throw new ArgumentException("The registration of a permanent blob cannot be given up.", nameof(request));
        if (await FindCompactObstacleAsync(cancellationToken) is { } obstacle)
            return new CompactAttempt(null, obstacle);
        try
        {
            StoreRequest compact = request with { Encoding = EncodingType.Compact, FailsFast = true };
            return new CompactAttempt(await StoreAsync(source, compact, arrival, cancellationToken), null);
        }
        catch (Exception ex) when (ex is InsufficientConfirmationsException or RefusalException { Reason: StoreTicket.NoQuorum })
        {
            return new CompactAttempt(null, ex.Message);
        }
    }
}
