using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Node.Services;
using Walrus.Runtime.Nodes;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Slivers;

namespace Walrus.Node.Shards;

/// <summary>
/// Serves a shard's slivers to its owner in the current committee. It includes the blobs that were certified before the current epoch, in
/// blob id order.
/// </summary>
internal sealed class ShardSource(LocalNode node, HeldSlivers held, LedgerReplica replica, CommitteeDirectory committees, BoundedWork work)
{
    private const int PageSize = 256;

    /// <summary>Verifies a signed request, and returns the slivers that it asks for.</summary>
    /// <exception cref="StorageNodeRefusalException">
    /// SliverCountExceedsLimit, InvalidEpoch, RequestUnauthorized, MessageVerificationFailed;
    /// ShardNotAssigned when the node never had the shard.
    /// </exception>
    public async ValueTask<ShardAnswer> OpenAsync(SignedMessage signed, BlsPublicKey sender, CancellationToken cancellationToken)
    {
        SyncShardRequest request = Parse(signed);
        if (request.SliverCount > ShardSyncFormat.MaxSlivers)
            throw Refuse(
                StorageNodeReason.SliverCountExceedsLimit,
                $"the request asks for {request.SliverCount} slivers; at most {ShardSyncFormat.MaxSlivers} are allowed");
        if (request.Epoch > committees.Current.Epoch)
            await BlobRegistrations.CatchUpAsync(replica, cancellationToken);
        CommitteeSnapshot committee = committees.Current;
        if (request.Epoch != committee.Epoch)
            throw WrongEpoch(request.Epoch, committee.Epoch);
        if (request.Shard.Value >= committee.Parameters.Shards
            || !committee.HolderOf(request.Shard).PublicKey.Span.SequenceEqual(sender.Bytes.Span))
            throw Refuse(
                StorageNodeReason.RequestUnauthorized, $"the sender does not own shard {request.Shard} in epoch {committee.Epoch}");
        await VerifyAsync(signed, sender, cancellationToken);
        List<(SliverKey, int)> slivers = List(request);
        if (slivers.Count == 0 && !HasHad(request.Shard))
            throw Refuse(
                StorageNodeReason.ShardNotAssigned,
                $"shard {request.Shard} is not assigned to this node, and was not in the previous epoch");
        return new ShardAnswer(held.ReadAsync, slivers);
    }

    private static SyncShardRequest Parse(SignedMessage signed)
    {
        try
        {
            (Epoch epoch, SyncShardRequest request) = ProtocolMessage.Parse<SyncShardRequest>(signed.SerializedMessage.Span);
            return epoch == request.Epoch
                ? request
                : throw new InvalidMessageException($"The message is for epoch {epoch}, the request in it for epoch {request.Epoch}.");
        }
        catch (ProtocolException exception)
        {
            throw Refuse(StorageNodeReason.MessageVerificationFailed, exception.Message);
        }
    }

    private async Task VerifyAsync(SignedMessage signed, BlsPublicKey sender, CancellationToken cancellationToken)
    {
        try
        {
            await work.RunAsync(() => signed.Verify(sender), cancellationToken);
        }
        catch (ProtocolException exception)
        {
            throw Refuse(StorageNodeReason.MessageVerificationFailed, exception.Message);
        }
    }

    private List<(SliverKey Key, int Length)> List(SyncShardRequest request)
    {
        List<(SliverKey Key, int Length)> chosen = [];
        long bytes = 0;
        BlobId? after = Before(request.StartingBlobId);
        while (node.Store.ListSlivers(request.Shard, request.Axis, after, PageSize) is { Count: > 0 } page)
        {
            HashSet<BlobId> inScope =
                replica.Read(machine => page.Select(static key => key.Blob).Where(machine.MovesWithShards).ToHashSet());
            foreach (SliverKey key in page)
            {
                if ((ulong)chosen.Count == request.SliverCount)
                    return chosen;
                if (!inScope.Contains(key.Blob) || node.Store.FindSliverLength(key) is not { } length)
                    continue;
                bytes += ShardSyncFormat.EntryOverhead + length;
                if (bytes > ShardSyncFormat.MaxBytes && chosen.Count > 0)
                    return chosen;
                chosen.Add((key, length));
            }

            after = page[^1].Blob;
        }

        return chosen;
    }

    private bool HasHad(ShardIndex shard) => replica.Read(machine =>
        new[] { machine.CurrentCommittee, machine.PreviousCommittee }.Any(committee =>
            committee?.Members.Any(member => member.Shards.Contains(shard) && machine.FindNode(member.Node)?.Name == node.Name) ?? false));

    /// <summary>Returns the preceding blob id, or null for the lowest id.</summary>
    private static BlobId? Before(BlobId blob)
    {
        byte[] bytes = blob.Bytes.ToArray();
        int last = Array.FindLastIndex(bytes, static value => value != 0);
        if (last < 0)
            return null;
        bytes[last]--;
        bytes.AsSpan(last + 1).Fill(byte.MaxValue);
        return new BlobId(bytes);
    }

    private static StorageNodeRefusalException WrongEpoch(Epoch asked, Epoch current) =>
        new(StorageNodeReason.InvalidEpoch, $"the request is for epoch {asked}, this node is in epoch {current}")
        {
            Metadata = ImmutableSortedDictionary<string, string>.Empty
                .Add("request_epoch", asked.Value.ToString(CultureInfo.InvariantCulture))
                .Add("server_epoch", current.Value.ToString(CultureInfo.InvariantCulture)),
        };

    private static StorageNodeRefusalException Refuse(StorageNodeReason reason, string message) => new(reason, message);
}

/// <summary>
/// A response with the slivers of a shard for its new owner. The slivers are listed first, and read one at a time as they are sent.
/// </summary>
internal sealed class ShardAnswer
{
    private readonly Func<SliverKey, CancellationToken, ValueTask<IMemoryOwner<byte>?>> _read;
    private readonly IReadOnlyList<SliverKey> _slivers;
    private readonly int[] _lengths;

    /// <summary>Creates a response with the given slivers.</summary>
    /// <param name="read">Reads a sliver, or returns null if the node does not hold it.</param>
    /// <param name="slivers">The slivers and their lengths, in response order.</param>
    public ShardAnswer(
        Func<SliverKey, CancellationToken, ValueTask<IMemoryOwner<byte>?>> read, IReadOnlyList<(SliverKey Key, int Length)> slivers)
    {
        ArgumentNullException.ThrowIfNull(slivers);
        _read = read;
        _slivers = [.. slivers.Select(static sliver => sliver.Key)];
        _lengths = [.. slivers.Select(static sliver => sliver.Length)];
        Length = ShardSyncFormat.Head(_slivers.Count).Length + _lengths.Sum(static length => (long)ShardSyncFormat.EntryOverhead + length);
    }

    /// <summary>The number of slivers.</summary>
    public int Count => _slivers.Count;

    /// <summary>The length of the whole response, in bytes.</summary>
    public long Length { get; }

    /// <summary>Writes the response, holding one sliver in memory at a time.</summary>
    /// <exception cref="IOException">
    /// A sliver was deleted or damaged after it was listed. The response is aborted, and the next response omits the sliver.
    /// </exception>
    public async Task CopyToAsync(Stream destination, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(destination);
        await destination.WriteAsync(ShardSyncFormat.Head(_slivers.Count), cancellation);
        for (int i = 0; i < _slivers.Count; i++)
        {
            using IMemoryOwner<byte>? sliver = await _read(_slivers[i], cancellation);
            if (sliver?.Memory.Length != _lengths[i])
                throw new IOException($"Sliver {_slivers[i]} is gone since it was listed.");
            await destination.WriteAsync(ShardSyncFormat.EntryHead(_slivers[i].Blob, _slivers[i].Axis), cancellation);
            await destination.WriteAsync(sliver.Memory, cancellation);
        }
    }
}
