using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Client.Committees;
using Walrus.Client.StorageNodes;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;
using Walrus.Runtime.Replication.Replica;
using Walrus.S3.Model;

namespace Walrus.S3.Content;

/// <summary>
/// Counts the slivers of blobs during one audit. Nodes answer from their index, without reading the slivers. A damaged sliver therefore
/// counts as missing only after a read or a scrub has detected the damage.
/// </summary>
internal sealed class SliverCensus(BlobAccount account, ReadingCommittees committees, StorageNodeClients nodes)
{
    // A node that has failed once is not queried again, because each request would wait for the same timeout.
    private readonly ConcurrentDictionary<ObjectId, bool> _unreachable = [];

    /// <summary>Returns the problem if the nodes lack too many slivers of a blob. Otherwise returns null.</summary>
    public async Task<BlobTrouble?> CheckAsync(BlobId blob, CancellationToken cancellationToken)
    {
        Subject subject = new(blob, committees.For(blob), account.EncodingOf(blob).ToType());
        CommitteeSnapshot committee = subject.Committee;
        SliverInventory?[] answers = await ListAsync(subject, committee.Members, cancellationToken);
        int shards = committee.Parameters.Shards, held = 0;
        List<SliverPairIndex> unknown = [];
        foreach ((CommitteeMember member, SliverInventory? answer) in committee.Members.Zip(answers))
        {
            if (answer is null)
                unknown.AddRange(committee.PairsOf(member, blob));
            else
                held += committee.PairsOf(member, blob).Count(pair => subject.Axes.All(axis => answer.Contains(pair, axis)));
        }

        // A blob is healthy if it could get a certificate again.
        if (held >= committee.Parameters.ShardsToCertify(subject.Encoding))
            return null;

        bool isLost = !subject.MayBeReadable(answers, unknown)
            && !subject.MayBeReadable([.. answers, .. await ListAsync(subject, subject.FormerHolders, cancellationToken)], unknown);
        string silent = unknown.Count > 0 ? $", and {unknown.Count} do not respond" : "";
        return new BlobTrouble(isLost, $"only {held} of {shards} shards have the blob{silent}");
    }

    private Task<SliverInventory?[]> ListAsync(Subject subject, IEnumerable<CommitteeMember> members, CancellationToken stop) =>
        Task.WhenAll(members.Select(member => TryListAsync(subject, member, stop)));

    /// <summary>Asks a node which of the blob's slivers it stores. Returns null if the node does not respond.</summary>
    private async Task<SliverInventory?> TryListAsync(Subject subject, CommitteeMember member, CancellationToken cancellationToken)
    {
        if (_unreachable.ContainsKey(member.NodeId))
            return null;

        try
        {
            return await nodes.For(member).Bundles.TryListAsync(subject.Blob, subject.Committee.Parameters.Shards, cancellationToken)
                ?? await AskForEachSliverAsync(subject, member, cancellationToken);
        }
        catch (StorageNodeException exception)
        {
            if (exception is NodeUnreachableException)
                _unreachable[member.NodeId] = true;
            return null;
        }
    }

    private async Task<SliverInventory> AskForEachSliverAsync(Subject subject, CommitteeMember member, CancellationToken cancellationToken)
    {
        SliverInventory inventory = new(subject.Committee.Parameters.Shards);
        foreach (SliverPairIndex pair in subject.Committee.PairsOf(member, subject.Blob))
        {
            foreach (Axis axis in subject.Axes)
            {
                if (await nodes.For(member).GetSliverStatusAsync(subject.Blob, pair, axis, cancellationToken) == StoredStatus.Stored)
                    inventory.Add(pair, axis);
            }
        }

        return inventory;
    }

    private sealed record Subject(BlobId Blob, CommitteeSnapshot Committee, EncodingType Encoding)
    {
        public ImmutableArray<Axis> Axes => Encoding.Axes();

        /// <summary>
        /// The nodes that have left the committee but may still have slivers. Their slivers count as available, because readers also query
        /// these nodes.
        /// </summary>
        public IEnumerable<CommitteeMember> FormerHolders =>
            (Committee.Fallback?.Members ?? []).Concat(Encoding.HasColumns() ? Committee.FormerMembers : [])
            .DistinctBy(static node => node.NodeId).Where(node => Committee.Find(node.NodeId) is null);

        /// <summary>
        /// Returns whether there are enough primary or secondary slivers for a read. Those in <c>unknown</c> are assumed to exist.
        /// </summary>
        public bool MayBeReadable(SliverInventory?[] answers, List<SliverPairIndex> unknown)
        {
            RedStuffParameters parameters = Committee.Parameters;
            return Axes.Any(axis =>
                Enumerable.Range(0, parameters.Shards).Select(static pair => new SliverPairIndex((ushort)pair))
                    .Where(pair => answers.Any(answer => answer?.Contains(pair, axis) == true)).Union(unknown).Count()
                >= (axis == Axis.Primary ? parameters.ShardsToRead(Encoding) : parameters.SecondarySymbols));
        }
    }
}
