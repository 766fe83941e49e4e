using System.Threading.Channels;
using Walrus.Core.Messages;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;

namespace Walrus.Runtime.Replication.Ordering;

/// <summary>
/// The block source of a sole orderer. A single loop builds blocks from the pool, and one sync covers all waiting transactions. Senders get
/// their replies when the block is durable. The pool is discarded when this orderer stops, so senders resend their transactions to its
/// successor.
/// </summary>
internal sealed class OwnBlocks : IBlockSource
{
    private const double MinPauseMs = 20;

    private readonly JournalWriter _writer;
    private readonly LedgerReplica _replica;
    private readonly ICertificateVerifier _verifier;
    private readonly SubmissionChecks _checks;
    private readonly NetworkClock _clock;
    private readonly LedgerSequencerOptions _options;
    private readonly TransactionPool _pool;
    private readonly Channel<ClockMove> _moves = Channel.CreateUnbounded<ClockMove>();
    private readonly Channel<bool> _news = Channel.CreateBounded<bool>(capacity: 1);

    public OwnBlocks(
        JournalWriter writer, LedgerReplica replica, ICertificateVerifier verifier, SubmissionChecks checks, NetworkClock clock,
        LedgerSequencerOptions options)
    {
        (_writer, _replica, _verifier, _checks, _clock, _options) = (writer, replica, verifier, checks, clock, options);
        _pool = new TransactionPool(replica, clock, options) { IsSole = true, Added = () => _news.Writer.TryWrite(true) };
        _pool.Settle();
    }

    public Task<SubmissionReply> SubmitAsync(SignedTransaction signed, PaymentFence? fence)
    {
        // Verify here, because pairings take milliseconds and would slow down the block loop. The verifier caches the results.
        if (signed.Transaction.Commands.Any(static command => command is RevealNonce))
        {
            foreach (NonceCheck check in _replica.Read(machine => machine.NoncesToCheck(signed)))
                _verifier.IsSignedBy(check.Committee, check.Member, check.Message.Span, check.Signature.Span);
        }

        if (signed.Transaction.HasCertificates)
            CheckCertificatesAhead(signed);
        return _pool.SubmitAsync(signed, fence);
    }

    public Task<long> AdvanceClockAsync(TimeSpan by)
    {
        ClockMove move = new(by, new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously));
        if (!_moves.Writer.TryWrite(move))
            throw LedgerSequencer.Stopped();
        _news.Writer.TryWrite(true);
        return move.Done.Task;
    }

    public async Task RunAsync(CancellationToken stopping)
    {
        try
        {
            while (!_writer.Machine.OrdersByCommittee)
            {
                await WaitAsync(stopping);
                await WriteBlockAsync(stopping);
            }
        }
        catch (Exception ex) when (!stopping.IsCancellationRequested)
        {
            Close(ex);
            throw;
        }
        finally
        {
            Close(LedgerSequencer.Stopped());
        }
    }

    private void CheckCertificatesAhead(SignedTransaction signed)
    {
        try
        {
            foreach (CertificateCheck check in _replica.Read(machine => machine.CertificatesToCheck(signed)))
                _verifier.Verify(check.Certificate, check.Committee, check.Type);
        }
        catch (InvalidCertificateException)
        {
            // The transaction is still ordered, and its execution reports why it aborts.
        }
    }

    /// <summary>Waits until there is work, an empty block is due, or a transaction has waited too long for an earlier nonce.</summary>
    private async Task WaitAsync(CancellationToken stopping)
    {
        if (!_news.Reader.TryPeek(out _) && !_pool.HasReady)
        {
            using CancellationTokenSource wake = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            Task news = _news.Reader.WaitToReadAsync(wake.Token).AsTask();
            Task overdue = Task.Delay(_pool.Count > 0 ? _options.EarlyNonceWait : Timeout.InfiniteTimeSpan, _clock.Underlying, wake.Token);
            await Task.WhenAny(news, overdue, Task.Delay(UntilNextBlock(), _clock, wake.Token));
            await wake.CancelAsync();
        }

        stopping.ThrowIfCancellationRequested();
        // Each block costs one sync regardless of its size, so wait for the submissions that are still being validated.
        if (_checks.Waiting > 0 && _pool.Count < _options.TransactionsToWaitFor)
            await Task.Delay(_options.GatheringWait, _clock.Underlying, stopping);
        _news.Reader.TryRead(out _);
    }

    /// <summary>
    /// Returns the time until the next empty block. It is shorter than usual before a storage challenge pauses reads, while a round is
    /// running, and while blobs are expiring.
    /// </summary>
    private TimeSpan UntilNextBlock()
    {
        double idle = Math.Min(_options.IdleBlock.TotalMilliseconds, _writer.Machine.Genesis.EpochDurationMs / 50.0);
        if (_writer.Machine.BlockDueMs is not { } due)
            return TimeSpan.FromMilliseconds(idle);
        // Always wait briefly, to avoid a busy loop when the journal is full and rejects every block.
        double wait = Math.Max((double)due - _clock.GetUnixMilliseconds(), MinPauseMs);
        return TimeSpan.FromMilliseconds(Math.Min(idle, wait));
    }

    private async Task WriteBlockAsync(CancellationToken stopping)
    {
        long started = _clock.GetTimestamp();
        List<ClockMove> moves = TakeMoves();
        List<SignedTransaction> transactions = _pool.SelectBlock(_options.BytesPerBlock);
        try
        {
            PreparedBlock block = _writer.Machine.Prepare(transactions, _clock.GetUnixMilliseconds());
            await _writer.WriteAsync(block, moves.Count > 0 ? _clock.Offset : null, stopping);
            _replica.Ordering.Clear();
            _pool.Settle(block.Produced.Outcomes);
            moves.ForEach(move => move.Done.SetResult(_writer.Head));
            _replica.Blocks?.Made(_clock.GetElapsedTime(started));
        }
        catch (Exception exception)
        {
            moves.ForEach(move => move.Done.TrySetException(exception));
            if (exception is not JournalFullException)
                throw;
            // Nothing was written. Free space is checked again when the next block is written.
            _replica.Ordering.Fail(exception);
            _pool.Settle([.. transactions.Select(signed => TransactionOutcome.Refused(signed.Digest, SubmissionRefusals.JournalFull))]);
        }
    }

    /// <summary>Applies the pending clock changes now, so that the next block gets the new time.</summary>
    private List<ClockMove> TakeMoves()
    {
        List<ClockMove> moves = [];
        while (_moves.Reader.TryRead(out ClockMove? move))
        {
            _clock.RaiseOffset(_clock.Offset + move.By);
            moves.Add(move);
        }

        return moves;
    }

    private void Close(Exception failure)
    {
        _pool.Close(failure);
        _moves.Writer.TryComplete();
        while (_moves.Reader.TryRead(out ClockMove? move))
            move.Done.SetException(failure);
    }

    /// <summary>A request to advance the network's clock. Its task completes with the journal's head once the change is durable.</summary>
    private sealed record ClockMove(TimeSpan By, TaskCompletionSource<long> Done);
}
