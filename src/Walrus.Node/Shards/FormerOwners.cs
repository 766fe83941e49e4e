using System.Collections.Concurrent;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Node.Shards;

/// <summary>
/// Finds the nodes that still hold a reassigned shard. The ledger knows only the previous committee, so for a transfer that takes longer
/// than an epoch, the nodes are asked which shards they serve read-only.
/// </summary>
internal sealed class FormerOwners(LedgerReplica replica, CommitteeDirectory committees, StorageNodeClients clients, NetworkClock clock)
{
    // This limit is needed because any node can claim to have every shard.
    private const int MaxOwnersOfShard = 3;

    private static readonly TimeSpan SurveyLifetime = TimeSpan.FromMinutes(1), SurveyTimeout = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<ObjectId, FormerOwner> _owners = new();
    private Survey? _survey;

    /// <summary>
    /// Yields the preferred source for each shard, followed by the fallbacks. Finding the preferred source needs no request.
    /// </summary>
    public async IAsyncEnumerable<Func<ShardIndex, FormerOwner?>> ListChoicesAsync()
    {
        CommitteeSnapshot committee = committees.Current;
        if (committee.Previous is not { } previous)
            yield break;
        yield return shard => Find(previous.HolderOf(shard), committee.Parameters);

        ILookup<ShardIndex, FormerOwner> claims = await FindSurvey(committee).Claims;
        foreach (int choice in Enumerable.Range(0, MaxOwnersOfShard))
            yield return shard => claims[shard].Where(owner => owner.Name != previous.HolderOf(shard).Name).ElementAtOrDefault(choice);
    }

    private FormerOwner Find(CommitteeMember member, RedStuffParameters parameters) =>
        _owners.TryGetValue(member.NodeId, out FormerOwner? known) && known.HasAddressOf(member)
            ? known
            : _owners[member.NodeId] = new FormerOwner(member, parameters, clock.Underlying);

    private Survey FindSurvey(CommitteeSnapshot committee)
    {
        lock (_lock)
        {
            if (_survey is null || _survey.Epoch != committee.Epoch || clock.Underlying.GetElapsedTime(_survey.Started) > SurveyLifetime)
                _survey = new Survey(committee.Epoch, clock.Underlying.GetTimestamp(), Task.Run(() => QueryAllAsync(committee)));
            return _survey;
        }
    }

    private async Task<ILookup<ShardIndex, FormerOwner>> QueryAllAsync(CommitteeSnapshot committee)
    {
        CommitteeMember[] nodes = [.. replica.Read(CommitteeDirectory.ListFormerMembers), .. committee.Members];
        using CancellationTokenSource timeout = new(SurveyTimeout, clock.Underlying);
        ShardIndex[][] claims = await Task.WhenAll(nodes.Select(node => QueryAsync(node, timeout.Token)));
        return nodes.Zip(claims)
            .SelectMany(static node => node.Second, (node, shard) => (Shard: shard, Owner: Find(node.First, committee.Parameters)))
            .OrderBy(static claim => claim.Owner.IsAvoided)
            .ToLookup(static claim => claim.Shard, static claim => claim.Owner);
    }

    private async Task<ShardIndex[]> QueryAsync(CommitteeMember node, CancellationToken timeout)
    {
        try
        {
            NodeHealth health = await clients.For(node).GetHealthAsync(detailed: true, timeout);
            return [.. (health.ShardDetail?.Other ?? []).Select(static other => other.Shard).Distinct()];
        }
        catch (Exception ex) when (ex is StorageNodeException or OperationCanceledException)
        {
            // Most former members are no longer running. Their data is recovered from other nodes instead.
            return [];
        }
    }

    private sealed record Survey(Epoch Epoch, long Started, Task<ILookup<ShardIndex, FormerOwner>> Claims);
}

/// <summary>A node that shards are copied from. If it fails or is slow, it is avoided for a while.</summary>
internal sealed class FormerOwner(CommitteeMember member, RedStuffParameters parameters, TimeProvider time)
{
    // This limits the time lost to a failing source to about a tenth of the transfer.
    private const int PenaltyFactor = 10;
    private const double MinBytesPerSecond = 2e6;

    private static readonly TimeSpan MinPenalty = TimeSpan.FromSeconds(10), PenaltyForWrongData = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan PromptResponse = TimeSpan.FromSeconds(2), MaxDelay = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private long _avoidedUntil = long.MinValue;
    private TimeSpan _delay;

    public string Name => member.Name;

    /// <summary>A committee in which this node holds every shard, so that a reader queries no other node.</summary>
    public CommitteeSnapshot AsCommittee { get; } = new(epoch: default, parameters, [WithAllShards(member, parameters)]);

    public bool IsAvoided => time.GetTimestamp() < Volatile.Read(ref _avoidedUntil);

    public bool HasAddressOf(CommitteeMember other) =>
        other.Url == member.Url && other.NetworkKey.Span.SequenceEqual(member.NetworkKey.Span);

    /// <summary>Records a failure. Returns true if this failure causes the node to be avoided.</summary>
    public bool RecordFailure(Exception failure, TimeSpan took)
    {
        // A node that lacks one blob can still serve the others.
        if (failure is StorageNodeRefusedException { IsTransient: false })
            return false;
        return Avoid(failure is InvalidNodeAnswerException ? PenaltyForWrongData : MinPenalty + PenaltyFactor * took);
    }

    /// <summary>Accumulates the delay of the node's responses. The return value is the same as for <see cref="RecordFailure"/>.</summary>
    public bool RecordSpeed(long bytes, TimeSpan took)
    {
        lock (_lock)
        {
            _delay += took - PromptResponse - TimeSpan.FromSeconds(bytes / MinBytesPerSecond);
            bool isSlow = _delay > MaxDelay;
            if (isSlow || _delay < TimeSpan.Zero)
                _delay = TimeSpan.Zero;
            return isSlow && Avoid(PenaltyFactor * MaxDelay);
        }
    }

    private bool Avoid(TimeSpan penalty)
    {
        lock (_lock)
        {
            bool wasAvoided = IsAvoided;
            _avoidedUntil = Math.Max(_avoidedUntil, time.GetTimestamp() + (long)(penalty.TotalSeconds * time.TimestampFrequency));
            return !wasAvoided;
        }
    }

    private static CommitteeMember WithAllShards(CommitteeMember member, RedStuffParameters parameters)
    {
        IEnumerable<ShardIndex> all = Enumerable.Range(0, parameters.Shards).Select(static shard => new ShardIndex(shard));
        return new CommitteeMember(member.NodeId, member.Name, member.Url, member.PublicKey, all) { NetworkKey = member.NetworkKey };
    }
}
