using System.Buffers.Binary;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Core;
using Walrus.Core.Bcs;
using Walrus.Core.Hashing;
using Walrus.Core.Messages;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Journals;
using Walrus.Runtime.Consensus;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Pruning;
using Walrus.Storage.Checkpoints;
using Walrus.Storage.Journals;
using Walrus.Storage.Snapshots;

namespace Walrus.Runtime.Replication.Joining;

/// <summary>
/// Initializes a new operator's ledger from a snapshot that the committee has signed, trusting only the genesis. It writes everything that
/// a normal startup needs: the hand-overs, one snapshot, and a journal with the genesis and the snapshot's block. A follower whose
/// next block nobody keeps any more skips ahead in the same way.
/// </summary>
internal sealed class SnapshotJoin(
    LedgerFounding founding, ILedgerJournal journal, ILedgerSnapshots snapshots, ICheckpointStore checkpoints, TimeProvider time)
{
    private const int MaxMembers = 8;
    private const int MaxFrameBytes = 64 << 20;
    private static readonly TimeSpan FounderWait = TimeSpan.FromSeconds(10);

    /// <summary>Whether a snapshot is accepted regardless of its timestamp.</summary>
    public bool FollowsAnyClock { get; init; }

    /// <summary>Receives the reason why an offered snapshot was rejected.</summary>
    public Action<string> Warn { get; init; } = static _ => { };

    /// <summary>Whether the snapshot becomes the journal's beginning, and so replaces the blocks that the journal has.</summary>
    public bool SkipsAhead { get; init; }

    public PeerAddresses Peers { get; init; } = new(null);

    /// <summary>
    /// Returns the first founder or configured peer that responds, to use as the only contact. The result may be empty while a network is
    /// being founded.
    /// </summary>
    public async Task<IEnumerable<LedgerSource>> FindFoundersAsync(IStorageNodeConnector nodes, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(FounderWait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        IEnumerable<LedgerSource> founders =
            founding.Genesis.Nodes.Select(node => LedgerSource.OfNode(nodes, Peers.UrlOf(node.Name, node.Url), node.NetworkKey));
        IEnumerable<LedgerSource> others = from peer in Peers.Given
                                           where !founding.Genesis.Nodes.Any(node => node.Name == peer.Key)
                                           select LedgerSource.OfNode(nodes, peer.Value, default);
        LedgerSource?[] answers = await Task.WhenAll(founders.Concat(others).Select(QueryAsync));
        cancellationToken.ThrowIfCancellationRequested();
        return answers.OfType<LedgerSource>().Take(1);

        async Task<LedgerSource?> QueryAsync(LedgerSource founder)
        {
            try
            {
                await founder.GetMembersAsync(either.Token);
                await either.CancelAsync();
                return founder;
            }
            catch (Exception ex) when (ex is LedgerApiException or OperationCanceledException)
            {
                // Ignore the failure, because the health checks report unreachable members.
                return null;
            }
        }
    }

    /// <summary>Returns whether a contact no longer keeps the journal's next block, and no other source that responds has it.</summary>
    public async Task<bool> IsLeftBehindAsync(
        IEnumerable<LedgerSource> contacts, IStorageNodeConnector nodes, CancellationToken cancellationToken)
    {
        ulong next = await FindHeightAsync(cancellationToken) + 1;
        LedgerSource[] first = [.. contacts];
        bool?[] answers = await AskAsync(first);
        if (answers.Contains(true) || Array.IndexOf(answers, false) is not (>= 0 and var pruned))
            return false;
        try
        {
            IEnumerable<LedgerMember> members = (await first[pruned].GetMembersAsync(cancellationToken)).Take(MaxMembers);
            return !(await AskAsync(members.Select(node => LedgerSource.OfNode(nodes, node.Url, node.NetworkKey)))).Contains(true);
        }
        catch (LedgerApiException)
        {
            // The copier reports a contact that has stopped responding.
            return false;
        }

        Task<bool?[]> AskAsync(IEnumerable<LedgerSource> sources) =>
            Task.WhenAll(sources.Select(source => KeepsAsync(source, next, cancellationToken)));
    }

    /// <summary>
    /// Tries each contact, and some of the members that it lists. Returns the header of the snapshot's block, or null if none offers a
    /// snapshot.
    /// </summary>
    public async Task<BlockHeader?> RunAsync(
        IEnumerable<LedgerSource> contacts, IStorageNodeConnector nodes, CancellationToken cancellationToken)
    {
        foreach (LedgerSource contact in contacts)
        {
            IEnumerable<LedgerMember> members = [];
            try
            {
                members = (await contact.GetMembersAsync(cancellationToken)).Take(MaxMembers);
            }
            catch (LedgerApiException exception)
            {
                // An unreachable contact is not reported here, because the copier reports it.
                if (exception.Code is null)
                    continue;
            }

            foreach (LedgerSource source in members.Select(node => LedgerSource.OfNode(nodes, node.Url, node.NetworkKey)).Prepend(contact))
            {
                if (await TryJoinAsync(source, cancellationToken) is { } head)
                    return head;
            }
        }

        return null;
    }

    private async Task<ulong> FindHeightAsync(CancellationToken cancellationToken) =>
        (await JournalBlocks.FindLastAsync(journal, cancellationToken))?.Header.Height ?? 0;

    /// <summary>Returns whether a source can supply the blocks from a height on, or null if it does not say.</summary>
    private async Task<bool?> KeepsAsync(LedgerSource source, ulong height, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(FounderWait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await source.GetBlocksAsync(height, limit: 1, TimeSpan.Zero, either.Token);
            return true;
        }
        catch (Exception ex) when (ex is LedgerApiException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return ex is LedgerApiException { Reason: LedgerSource.NotKept } ? false : null;
        }
    }

    private async Task<BlockHeader?> TryJoinAsync(LedgerSource source, CancellationToken cancellationToken)
    {
        Certificate? certificate = null;
        try
        {
            certificate = await source.GetSnapshotCertificateAsync(cancellationToken);
            return await JoinAsync(source, certificate, cancellationToken);
        }
        catch (Exception ex) when (ex is LedgerApiException or ProtocolException or InvalidDataException)
        {
            if (certificate is not null)
                Warn($"The snapshot of {source.Url} is not used. {ex.Message}");
            return null;
        }
    }

    private async Task<BlockHeader> JoinAsync(LedgerSource source, Certificate certificate, CancellationToken cancellationToken)
    {
        SnapshotSummary summary = SnapshotSummary.Of(certificate);
        List<CommitteeHandover> handovers = [];
        CommitteeRoster committee = CommitteeRoster.First(founding.Genesis);
        for (; committee.Epoch < summary.Epoch; committee = handovers[^1].Next)
        {
            handovers.Add(await source.Ledger.GetHandoverAsync(committee.Epoch, cancellationToken));
            handovers[^1].Verify(committee, founding.Certificates);
        }

        founding.Certificates.Verify(certificate, committee.Certifying, IntentType.Snapshot);
        if (handovers is not [.., { Checkpoint.Header: var head }] || head.Height != summary.Height
            || head.Network != founding.Genesis.ComputeNetworkId())
            throw new InvalidDataException("It is not of the block that began its epoch in this network.");
        if (!FollowsAnyClock && head.TimestampMs > (ulong)(time.GetUtcNow() + GuardedClock.Tolerance).ToUnixTimeMilliseconds())
            throw new InvalidDataException("It is dated ahead of this machine's clock.");

        if (SkipsAhead)
            return await SkipAheadAsync(source, certificate, handovers, cancellationToken);
        byte[] block = await DownloadAsync(source, summary, cancellationToken);
        foreach (CommitteeHandover handover in handovers)
            await checkpoints.PutHandoverAsync(handover.Checkpoint.Header.Epoch, BcsFormat.ToBytes(handover));
        // Write the journal last, so that the process joins again after a crash at any earlier point.
        JournalEntry entry = new JournalEntry.Appended(BcsFormat.FromBytes<Block>(block));
        await founding.FoundAsync(journal, cancellationToken);
        await journal.AppendAsync(EpochSnapshots.JoinedPosition - 1, [BcsFormat.ToBytes(entry)], cancellationToken);
        return head;
    }

    /// <summary>Streams the snapshot into the journal, which stays as it was if the hash does not match.</summary>
    private async Task<BlockHeader> SkipAheadAsync(
        LedgerSource source, Certificate certificate, List<CommitteeHandover> handovers, CancellationToken cancellationToken)
    {
        SnapshotSummary summary = SnapshotSummary.Of(certificate);
        await RequireContinuationAsync(summary, handovers, cancellationToken);
        using HttpResponseMessage answer = await source.OpenSnapshotAsync(summary.Height, cancellationToken);
        await using IAsyncEnumerator<byte[]> frames = ReadFramesAsync(await answer.Content.ReadAsStreamAsync(cancellationToken), summary)
            .GetAsyncEnumerator(cancellationToken);
        Block block = BcsFormat.FromBytes<Block>(await frames.MoveNextAsync() ? frames.Current : []);

        // One position is left out, so that a process that shares the journal does not take this block for its next one.
        long position = await journal.AcquireWriterAsync(cancellationToken) + 1;
        JournalRecord first = new(position, BcsFormat.ToBytes<JournalEntry>(new JournalEntry.Appended(block)));
        JournalBeginning beginning = new(first, new SignedSnapshot(block, certificate, handovers), ReadRestAsync());
        await journal.BeginAtAsync(
            first, beginning.WriteAsync(AsyncEnumerable.Empty<ReadOnlyMemory<byte>>(), cancellationToken), cancellationToken);
        return block.Header;

        async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadRestAsync()
        {
            while (await frames.MoveNextAsync())
                yield return frames.Current;
        }
    }

    /// <summary>Refuses a snapshot that cannot follow the journal's blocks, which may be the last copy of their history.</summary>
    private async Task RequireContinuationAsync(
        SnapshotSummary summary, List<CommitteeHandover> handovers, CancellationToken cancellationToken)
    {
        if (await JournalBlocks.FindLastAsync(journal, cancellationToken) is not { Header: var last })
            return;
        if (summary.Height <= last.Height)
            throw new InvalidDataException("It is not after this process's last block.");
        if (!await DroppedBlocks.MayIncludeAsync(handovers.ToAsyncEnumerable(), last, cancellationToken))
        {
            throw new InvalidDataException(
                $"This process's block {last.Height} is of another history. To give that up, start once with --ledger-was-restored.");
        }
    }

    /// <summary>Streams the snapshot to the store, which discards it if the hash does not match. Returns the snapshot's block.</summary>
    private async Task<byte[]> DownloadAsync(LedgerSource source, SnapshotSummary summary, CancellationToken cancellationToken)
    {
        using HttpResponseMessage answer = await source.OpenSnapshotAsync(summary.Height, cancellationToken);
        byte[] block = [];
        IEnumerable<ReadOnlyMemory<byte>> frames = ReadFramesAsync(await answer.Content.ReadAsStreamAsync(cancellationToken), summary)
            .ToBlockingEnumerable(cancellationToken)
            .SkipWhile((frame, index) => index == 0 && (block = frame) is not null)
            .Select(static frame => (ReadOnlyMemory<byte>)frame);
        await Task.Run(async () => await snapshots.WriteAsync(EpochSnapshots.JoinedPosition, frames, cancellationToken), cancellationToken);
        return block;
    }

    private async IAsyncEnumerable<byte[]> ReadFramesAsync(Stream body, SnapshotSummary summary)
    {
        Blake2b256Hasher hasher = SnapshotSummary.BeginHash();
        for (ulong left = summary.Length; left > 0;)
        {
            uint length = BinaryPrimitives.ReadUInt32LittleEndian(await ReadAsync(body, sizeof(uint), hasher));
            if (length > MaxFrameBytes || (ulong)length + sizeof(uint) > left)
                throw new InvalidDataException("It is longer than the committee has signed.");
            left -= (ulong)length + sizeof(uint);
            yield return await ReadAsync(body, (int)length, hasher);
        }

        if (hasher.Finish() != summary.Hash)
            throw new InvalidDataException("It does not have the hash that the committee has signed.");
    }

    private async Task<byte[]> ReadAsync(Stream body, int length, Blake2b256Hasher hasher)
    {
        byte[] bytes = new byte[length];
        using CancellationTokenSource limit = new(LedgerSource.Timeout, time);
        try
        {
            await body.ReadExactlyAsync(bytes, limit.Token);
        }
        catch (Exception ex) when (ex is IOException or OperationCanceledException)
        {
            throw new InvalidDataException($"The download was interrupted: {ex.Message}", ex);
        }

        hasher.Update(bytes);
        return bytes;
    }
}
