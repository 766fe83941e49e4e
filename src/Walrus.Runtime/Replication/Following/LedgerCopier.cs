using Microsoft.Extensions.Hosting;
using Walrus.Client.Ledger;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Errors;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.Following;

/// <summary>
/// Copies a ledger that another operator orders into this process's journal. It replaces the orderer as the journal's writer and the
/// replica's leader. It long-polls every contact for blocks, and falls back to the committee's members if no contact delivers.
/// </summary>
internal sealed class LedgerCopier : BackgroundService
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BlockWait = TimeSpan.FromSeconds(5);

    // This is longer than the interval between two blocks of an idle orderer.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(45);

    private readonly LedgerFounding _founding;
    private readonly LedgerReplica _replica;
    private readonly LedgerArchive _archive;
    private readonly LedgerSources _sources;
    private readonly TimeProvider _time;
    private readonly Lock _lock = new();
    private Task? _started;

    public LedgerCopier(
        LedgerFounding founding, LedgerReplica replica, LedgerArchive archive, LedgerSources sources,
        BlockDates dates, LedgerRetention retention, NetworkClock clock)
    {
        (_founding, _replica, _archive, _sources) = (founding, replica, archive, sources);
        (Dates, _time) = (dates, clock.Underlying);
        (replica.Copier, replica.Retention) = (this, retention);
    }

    /// <summary>Delays blocks that are dated in the future.</summary>
    public BlockDates Dates { get; }

    /// <summary>Returns whether copying should stop permanently, which releases the journal and the replica.</summary>
    private static bool Until(LedgerMachine machine) => machine.OrdersByCommittee;

    private ulong Height => _replica.Read(static machine => machine.Head.Height);

    /// <summary>Starts the copier. Further calls have no effect.</summary>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
            return _started ??= base.StartAsync(CancellationToken.None);
    }

    /// <summary>
    /// Waits for the blocks that a contact currently has. Returns false if no contact responds, or if its blocks cannot be applied.
    /// </summary>
    public async Task<bool> CatchUpAsync(CancellationToken cancellationToken)
    {
        await _replica.WaitForPositionAsync(1, cancellationToken);
        foreach (LedgerSource contact in _sources.Working)
        {
            try
            {
                return await ReachAsync((await contact.GetHeadAsync(cancellationToken)).Height, cancellationToken);
            }
            catch (LedgerApiException)
            {
                // Ignore the failure here, because the loop that follows this contact reports it.
            }
        }

        return false;
    }

    /// <summary>Waits for the replica to reach a height. Returns false if blocks stop arriving.</summary>
    public async Task<bool> ReachAsync(ulong height, CancellationToken cancellationToken)
    {
        for (Task moved = _replica.NextMove(); Height < height; moved = _replica.NextMove())
        {
            if (Dates.Trouble is not null || _replica.Copying.Trouble is not null || _replica.Copier is null)
                return false;
            await moved.WaitAsync(BlockWait, _time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            if (!moved.IsCompleted)
                return false;
        }

        return true;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await _replica.WaitForPositionAsync(1, stoppingToken);
        while (!_replica.Read(Until))
        {
            try
            {
                await CopyAsync(stoppingToken);
                continue;
            }
            catch (JournalLockedException)
            {
                // Another process of this operator writes the shared journal, and the replica follows it.
            }
            catch (UpgradeRequiredException exception)
            {
                _replica.RecordUpgrade(exception);
            }
            catch (Exception ex) when (ex is IOException or StorageException && !_replica.HasFailed)
            {
                _replica.Copying.Fail(ex);
            }

            await Task.Delay(Pause, _time, stoppingToken);
        }

        _replica.Copying.Leave();
        _replica.Copier = null;
    }

    /// <summary>Copies blocks until the journal fails, the process stops, or <see cref="Until"/> returns true.</summary>
    private async Task CopyAsync(CancellationToken stopping)
    {
        await using JournalWriter writer = await _replica.LeadAsync(_founding, stopping);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stopping, writer.Ending);
        using FollowedBlocks blocks = new(writer, Dates);
        Task[] loops =
        [
            .. _sources.Contacts.Select(contact => FollowContactAsync(contact, blocks, ending.Token)),
            FollowMembersAsync(blocks, ending.Token),
        ];
        Task first = await Task.WhenAny(loops);
        await ending.CancelAsync();
        await Task.WhenAll(loops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
    }

    private async Task FollowContactAsync(LedgerSources.Contact contact, FollowedBlocks blocks, CancellationToken ending)
    {
        while (!_replica.Read(Until))
        {
            _replica.CheckRules();
            long asked = _time.GetTimestamp();
            ulong before = Height;
            try
            {
                // Do not long-poll a contact that has failed, so that its recovery is detected immediately.
                TimeSpan wait = contact.Failure is null ? BlockWait : TimeSpan.Zero;
                LedgerSource source = _sources.Reach(contact);
                BlockRange range = await source.GetBlocksAsync(before + 1, BlockRange.MaxBlocks, wait, ending);
                await RequireSameHistoryAsync(source.Url, range, before, ending);
                Dates.Observe(range.Head);
                await blocks.WriteAsync(range.Blocks, ending);
                Report(contact, failure: null);
            }
            catch (LedgerForkedException exception)
            {
                Report(contact, exception);
            }
            catch (LedgerApiException ex) when (ex.Reason == LedgerSource.NotKept)
            {
                Report(contact, new IOException(
                    $"The ledger at {contact.Source.Url} does not keep block {before + 1}. If no member has it either, restart this "
                    + "process with --join-from-snapshot true. It then drops its blocks, and continues from a signed snapshot.", ex));
            }
            catch (Exception ex) when (ex is LedgerApiException or LedgerDivergedException or InvalidDataException)
            {
                Report(contact, new IOException($"The ledger at {contact.Source.Url} cannot be followed. {ex.Message}", ex));
            }

            if (Height == before && _time.GetElapsedTime(asked) < Pause)
                await Task.Delay(Pause, _time, ending);
        }
    }

    private async Task RequireSameHistoryAsync(Uri source, BlockRange range, ulong ours, CancellationToken cancellationToken)
    {
        ulong height = range.Blocks.IsEmpty ? Math.Min(range.Head.Height, ours) : ours;
        BlockHeader? own = await _archive.FindHeaderAsync(height, cancellationToken);
        if (own is not null && (range.Blocks is [Block next, ..] ? next.Header.Previous : range.Head.ComputeHash()) != own.ComputeHash())
            throw new LedgerForkedException(source, height);
        // Treat a shorter ledger as an error, because a source that was only lagging would have caught up during the long poll.
        if (range.Blocks.IsEmpty && height < ours)
            throw new InvalidDataException($"It ends at block {height}, but this process has followed the ledger to block {ours}.");
    }

    private void Report(LedgerSources.Contact contact, Exception? failure)
    {
        lock (_lock)
        {
            contact.Failure = failure;
            Exception?[] failures = [.. _sources.Contacts.Select(static each => each.Failure)];
            if (failures.Contains(null))
                _replica.Copying.Clear();
            else
                _replica.Copying.Fail(failures.OfType<LedgerForkedException>().FirstOrDefault() ?? failures[0]!);
        }
    }

    private async Task FollowMembersAsync(FollowedBlocks blocks, CancellationToken ending)
    {
        SignedBlocks signed = new(_replica, _founding, blocks);
        while (!_replica.Read(Until))
        {
            await Task.Delay(Pause, _time, ending);
            if (_sources.Working.Any() && _time.GetElapsedTime(blocks.LastWrite) < Silence)
                continue;
            // Keep using the same member as long as it has new blocks.
            LedgerSource member = _sources.Members(1).Single();
            while (await signed.TryCopyAsync(member, BlockWait, ending))
                ending.ThrowIfCancellationRequested();
        }
    }
}
