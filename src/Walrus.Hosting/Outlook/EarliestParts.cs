using Walrus.Core.Identifiers;
using Walrus.Dashboard.Contents;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Hosting.Outlook;

/// <summary>
/// Remembers which part of a collection expires first. Only a collection's root blob lists its parts, and anybody can publish one, so the
/// collections take turns to be checked. This class is not thread-safe.
/// </summary>
internal sealed class EarliestParts(CollectionLifespans lifespans, LedgerReplica replica, NetworkClock clock)
{
    private const int ChecksPerTurn = 16, MaxCollections = 100_000;

    private static readonly TimeSpan TurnTimeout = TimeSpan.FromSeconds(5);

    private readonly Dictionary<BlobId, BlobId> _earliest = [];
    private readonly Queue<BlobId> _turns = [];
    private readonly HashSet<BlobId> _waiting = [];

    /// <summary>Returns the part that expired first at the last check, or else the root. The collection then waits for a check.</summary>
    public BlobId Find(BlobId collection)
    {
        if (_waiting.Count < MaxCollections && _waiting.Add(collection))
            _turns.Enqueue(collection);
        return _earliest.GetValueOrDefault(collection, collection);
    }

    /// <summary>Checks the collections that have waited longest. Returns whether the answer has changed for any of them.</summary>
    public async Task<bool> CheckAsync(CancellationToken cancellationToken)
    {
        using CancellationTokenSource timeout = new(TurnTimeout, clock.Underlying);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        bool hasChanged = false;
        try
        {
            for (int checks = 0; checks < ChecksPerTurn && _turns.TryDequeue(out BlobId collection); checks++)
            {
                _waiting.Remove(collection);
                Lifespan lifespan = await lifespans.FindAsync(collection, replica.Read(static machine => machine.Head), either.Token);
                if (!lifespan.IsOfRootOnly)
                    hasChanged |= Remember(collection, lifespan.Earliest);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested && timeout.IsCancellationRequested)
        {
            // Slow nodes have an alert of their own, and must not hold up the outlook. The collection gets another turn.
        }

        return hasChanged;
    }

    private bool Remember(BlobId collection, BlobId part)
    {
        if (part == collection)
            return _earliest.Remove(collection);
        if (_earliest.GetValueOrDefault(collection, collection) == part)
            return false;
        if (_earliest.Count >= MaxCollections)
            _earliest.Clear();
        _earliest[collection] = part;
        return true;
    }
}
