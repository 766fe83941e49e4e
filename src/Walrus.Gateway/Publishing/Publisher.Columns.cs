using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;

namespace Walrus.Gateway.Publishing;

/// <summary>Either the outcome of a store, or the reason why the blob cannot be stored in its encoding now.</summary>
internal sealed record ColumnAttempt(PublishOutcome? Outcome, string? Obstacle);

// These stores are for callers that can fall back to a full blob, and would rather do that than wait for a node.
internal sealed partial class Publisher
{
    /// <summary>Returns the reason why a compact or balanced store would fail now, or null if none is known.</summary>
    public async ValueTask<string?> FindObstacleAsync(EncodingType type, CancellationToken cancellationToken) =>
        replica.Read(machine => machine.ExplainMissing(type))
        ?? await uploader.DescribeAbsentNodesAsync(committees.Current, type, replica.Deadlines.OutageProbe, cancellationToken);

    /// <summary>
    /// Stores a deletable column blob, unless too many nodes are known to be down, fail or stall. A failed attempt deletes its
    /// registration, so the account gets the reservation back for <see cref="StoreRequest.Space"/> to reuse.
    /// </summary>
    public async Task<ColumnAttempt> TryStoreColumnsAsync(
        IBlobSource source, StoreRequest request, Arrival arrival, CancellationToken cancellationToken)
    {
        if (request.Permanent)
            throw new ArgumentException("The registration of a permanent blob cannot be given up.", nameof(request));
        if (await FindObstacleAsync(request.Encoding, cancellationToken) is { } obstacle)
            return new ColumnAttempt(null, obstacle);
        try
        {
            return new ColumnAttempt(await StoreAsync(source, request with { FailsFast = true }, arrival, cancellationToken), null);
        }
        catch (Exception ex) when (ex is InsufficientConfirmationsException or RefusalException { Reason: StoreTicket.NoQuorum })
        {
            return new ColumnAttempt(null, ex.Message);
        }
    }
}
