using Walrus.Consensus;
using Walrus.Core.Bcs;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger.Journals;
using Walrus.Storage.Journals;

namespace Walrus.Grains.Consensus;

/// <summary>
/// Fetches the decisions that this process lacks, and serves those that it has (consensus 8). They prove themselves, so a process needs
/// no node and no account to follow the ledger.
/// </summary>
internal sealed class DecisionSync(PeerLinks links, ILedgerJournal journal, LedgerReplica replica, NetworkClock clock)
{
    private const int MaxPeers = 4, BatchSize = 64;
    private static readonly TimeSpan LongPoll = TimeSpan.FromSeconds(2);

    private readonly HashSet<NodeId> _asking = [];
    private int _catchingUp;

    /// <summary>Whether a peer has just proved that this process is many blocks behind.</summary>
    public bool IsBehind => Volatile.Read(ref _catchingUp) > 0;

    private ulong Head => replica.Read(static machine => machine.Head.Height);

    /// <summary>
    /// Fetches from a peer for as long as it has news. A process without a member gets no votes, so it keeps waiting for blocks.
    /// </summary>
    /// <param name="peer">A member.</param>
    /// <param name="follows">Whether to wait at the peer for the next block.</param>
    /// <param name="apply">Verifies and appends a decision. Returns whether it was the next one, and valid.</param>
    /// <param name="stopping">Ends the fetching.</param>
    public void Ask(NodeId peer, bool follows, Func<NodeId, Decision, Task<bool>> apply, CancellationToken stopping)
    {
        lock (_asking)
        {
            if (_asking.Count == MaxPeers || !_asking.Add(peer))
                return;
        }

        Task.Run(() => FetchAsync(peer, follows, apply, stopping), stopping).Ignore();
    }

    /// <summary>Encoded decisions from a height on; none if this process lacks the first, or one operator ordered it.</summary>
    public async Task<ReadOnlyMemory<byte>> ServeAsync(ulong from, bool wait, CancellationToken cancellationToken)
    {
        Task moved = replica.NextMove();
        if (wait && Head + 1 == from)
            await moved.WaitAsync(LongPoll, clock.Underlying, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        BcsWriter writer = new();
        if (from == 0 || from > Head || await FindPositionAsync(from, cancellationToken) is not { } position)
            return writer.Written;
        int count = 0;
        await foreach (JournalRecord record in journal.ReadAsync(position, cancellationToken))
        {
            if (BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is not JournalEntry.Appended entry)
                continue;
            if (entry.Seal.IsEmpty || count++ == BatchSize || writer.Written.Length > ConsensusLimits.BatchBytes / 4)
                break;
            MessageFormat.Write(writer, BcsFormat.FromBytes<Seal>(entry.Seal.Span).ToDecision(entry.Block));
        }

        return writer.Written;
    }

    /// <summary>The seal of a block; null if it has none.</summary>
    public async Task<Seal?> FindSealAsync(ulong height, CancellationToken cancellationToken) =>
        height > 0 && await FindPositionAsync(height, cancellationToken) is { } position
        && await journal.FindAsync(position, cancellationToken) is { } record
        && BcsFormat.FromBytes<JournalEntry>(record.Bytes.Span) is JournalEntry.Appended { Seal: { IsEmpty: false } seal }
            ? BcsFormat.FromBytes<Seal>(seal.Span)
            : null;

    private async Task<long?> FindPositionAsync(ulong height, CancellationToken cancellationToken) =>
        (await JournalBlocks.LocateAsync(journal, height, cancellationToken))?.Position;

    private async Task FetchAsync(NodeId peer, bool follows, Func<NodeId, Decision, Task<bool>> apply, CancellationToken stopping)
    {
        bool isBehind = false;
        try
        {
            // Of several peers that have the same blocks, only the fastest delivers anything new, so only that one is asked again.
            for (int applied = 1, fetched = BatchSize; applied > 0 && (follows || fetched > 1);)
            {
                List<Decision> decisions = await links.FetchDecisionsAsync(peer, Head + 1, follows, stopping);
                (applied, fetched) = (0, decisions.Count);
                foreach (Decision decision in decisions.SkipWhile(decision => decision.Height <= Head))
                {
                    if (!await apply(peer, decision))
                        break;
                    applied++;
                    SetBehind(ref isBehind, fetched == BatchSize && applied > 1);
                }
            }
        }
        finally
        {
            SetBehind(ref isBehind, false);
            lock (_asking)
                _asking.Remove(peer);
        }
    }

    private void SetBehind(ref bool isBehind, bool value)
    {
        if (isBehind != value)
            Interlocked.Add(ref _catchingUp, value ? 1 : -1);
        isBehind = value;
    }
}
