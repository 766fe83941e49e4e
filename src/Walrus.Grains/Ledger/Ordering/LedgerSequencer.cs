using Microsoft.Extensions.Logging;
using Walrus.Core.Bcs;
using Walrus.Grains.Contracts.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Journals;
using Walrus.Storage.Journals;

namespace Walrus.Grains.Ledger;

/// <summary>
/// Orders transactions: one writer loop makes blocks of what the intake has, one fsync serves all waiting transactions. A block is
/// executed on the process's replica, and becomes part of it, and is answered, only when it is durable. A journal that refuses an
/// append ends the sequencer, because another process writes or the outcome is unknown; senders resend their transactions to
/// its successor. A full journal is a definite refusal: the sequencer refuses the block and continues.
/// Once the committee orders the ledger, a <see cref="DecisionWriter"/> takes over the journal.
/// </summary>
internal sealed partial class LedgerSequencer : IAsyncDisposable
{
    private const double MinPauseMs = 20;

    private readonly ILedgerJournal _journal;
    private readonly LedgerLead _lead;
    private readonly NetworkClock _clock;
    private readonly LedgerSequencerOptions _options;
    private readonly ILogger _logger;
    private readonly SubmissionIntake _intake;
    private readonly CancellationTokenSource _stopping;

    // The bytes of the block that is being appended; its buffer serves all blocks.
    private readonly BcsWriter _entry = new(1 << 20);
    private Task _loop = Task.CompletedTask;
    private long _head;
    private volatile DecisionWriter? _decisions;

    private LedgerSequencer(
        ILedgerJournal journal, LedgerLead lead, CertificateChecks certificates,
        NetworkClock clock, LedgerSequencerOptions options, ILogger logger)
    {
        (_journal, _lead, _clock, _options, _logger) = (journal, lead, clock, options, logger);
        _stopping = CancellationTokenSource.CreateLinkedTokenSource(lead.Ending);
        _head = lead.Position;
        _intake = new SubmissionIntake(certificates, clock, options, () => Head);
    }

    /// <summary>Number of durable journal entries.</summary>
    public long Head => _decisions?.Head ?? Volatile.Read(ref _head);

    /// <summary>Ends when the sequencer can no longer write.</summary>
    public Task Completion => _loop;

    private LedgerMachine Machine => _lead.Machine;

    /// <summary>Becomes the writer of the journal, founds the network if the journal is empty, and catches up.</summary>
    public static async Task<LedgerSequencer> StartAsync(
        ILedgerJournal journal, LedgerFounding founding, LedgerReplica replica, NetworkClock clock,
        LedgerSequencerOptions options, ILogger logger, CancellationToken cancellationToken)
    {
        LedgerLead lead = await replica.LeadAsync(founding, cancellationToken);
        LedgerSequencer sequencer = new(journal, lead, new CertificateChecks(replica, founding.Certificates), clock, options, logger);
        sequencer.HandOverIfDue();
        sequencer._loop = Task.Run(sequencer.RunAsync, CancellationToken.None);
        return sequencer;
    }

    /// <summary>Orders one signed transaction; answers once it is durable, or refused.</summary>
    public Task<SubmissionReply> SubmitAsync(byte[] signedTransaction, PaymentFence? fence = null)
    {
        PendingSubmission submission = new(signedTransaction, _clock.GetTimestamp()) { Fence = fence };
        _intake.Submit(submission);
        return submission.Reply;
    }

    /// <summary>Appends a block that the committee has decided.</summary>
    public Task<long> AppendDecidedAsync(ulong height, byte[] entry) => (_decisions ?? throw Stopped()).AppendAsync(height, entry);

    /// <summary>
    /// Moves the network's clock, durably. If the committee orders, this only has the operator's nodes vote for the move.
    /// </summary>
    public async Task<long> AdvanceClockAsync(TimeSpan by)
    {
        if (_decisions is { } decisions)
            return await decisions.ConsentAsync(_clock.Offset + by);
        ClockMove move = new(by, new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously));
        await _intake.MoveClockAsync(move);
        return await move.Done.Task;
    }

    public async ValueTask DisposeAsync()
    {
        // In this order: a closed intake never waits, so the loop would write empty blocks until it is cancelled.
        await _stopping.CancelAsync();
        _intake.StopTaking();
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _intake.CompleteAsync();
        _stopping.Dispose();
    }

    /// <summary>The failure that waiting callers get when the sequencer has ended.</summary>
    public static OperationCanceledException Stopped() => new("The ledger's orderer stopped; send again.");

    private async Task RunAsync()
    {
        TimeSpan idle = TimeSpan.FromMilliseconds(Math.Min(_options.IdleBlock.TotalMilliseconds, Machine.Genesis.EpochDurationMs / 50.0));
        try
        {
            while (!_stopping.IsCancellationRequested && _decisions is null)
            {
                await _intake.WaitAsync(UntilNextBlock(idle), _stopping.Token);
                await WriteBlockAsync();
                HandOverIfDue();
            }

            if (_decisions is { } decisions)
                await decisions.Failure.WaitAsync(_stopping.Token);
        }
        catch (Exception failure) when (!_stopping.IsCancellationRequested)
        {
            Log.Stopped(_logger, failure);
            _intake.Close(failure);
            throw;
        }
        finally
        {
            _intake.Close(Stopped());
            _decisions?.Dispose();
            await _journal.ReleaseWriterAsync();
            _lead.Dispose();
        }
    }

    private void HandOverIfDue()
    {
        if (!Machine.OrdersByCommittee)
            return;
        _decisions = new DecisionWriter(_journal, _head, Machine.Head.Height, _lead.Condition);
        _intake.Close(Stopped());
        _lead.LetFollow();
    }

    /// <summary>How long there may be no block: less than usual before a storage challenge's pause and while a round runs.</summary>
    private TimeSpan UntilNextBlock(TimeSpan idle)
    {
        if (Machine.ChallengeBlockDueMs is not { } due)
            return idle;
        // A moment at least: a journal without room takes none of the blocks that are due.
        double wait = Math.Max((double)due - _clock.GetUnixMilliseconds(), MinPauseMs);
        return TimeSpan.FromMilliseconds(Math.Min(idle.TotalMilliseconds, wait));
    }

    private async Task WriteBlockAsync()
    {
        long started = _clock.GetTimestamp();
        BlockBatch batch = new();
        _intake.Collect(Machine, batch);
        PreparedBlock block = Machine.Prepare(batch.Transactions, _clock.GetUnixMilliseconds());
        ReadOnlyMemory<byte> entry = Encode(block.Produced.Block);
        batch.Entries.Add(entry);
        try
        {
            long handedOver = _clock.GetTimestamp();
            long head = await _journal.AppendAsync(_head, batch.Entries, _stopping.Token);
            _lead.Blocks?.Appended(_clock.GetElapsedTime(handedOver));
            await _lead.CommitAsync(block, head, entry.Length);
            Volatile.Write(ref _head, head);
            _lead.Condition.Clear();
        }
        catch (JournalFullException full)
        {
            // None of it was written, and the next block finds out whether there is room again.
            _lead.Condition.Fail(full);
            batch.Refuse(SubmissionRefusals.JournalFull, Head, full);
            return;
        }
        catch (Exception failure)
        {
            batch.Fail(failure);
            throw;
        }

        batch.Answer(block.Produced, Machine, Head);
        _lead.Blocks?.Made(_clock.GetElapsedTime(started));
    }

    private ReadOnlyMemory<byte> Encode(Block block)
    {
        _entry.Clear();
        new JournalEntry.Appended(block).Write(_entry);
        return _entry.Written;
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "The ledger's orderer stops: its journal refused an append.")]
        public static partial void Stopped(ILogger logger, Exception failure);
    }
}
