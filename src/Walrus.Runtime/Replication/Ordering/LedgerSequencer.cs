using Microsoft.Extensions.Logging;
using Walrus.Core;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Replication.Ordering;

/// <summary>Turns this operator's transactions into blocks for its <see cref="JournalWriter"/>.</summary>
/// <remarks>
/// A follower is not a block source. It uses the same writer, but must catch up before the actors start, so no grain can host it.
/// </remarks>
internal interface IBlockSource
{
    /// <summary>Accepts a transaction with a valid signature, and replies once it is durable or rejected.</summary>
    Task<SubmissionReply> SubmitAsync(SignedTransaction signed, PaymentFence? fence);

    /// <summary>Advances the network's clock, to the extent that this operator can. Returns the journal's head.</summary>
    Task<long> AdvanceClockAsync(TimeSpan by);

    /// <summary>Passes blocks to the writer. It returns only when the ledger has switched to ordering by the committee.</summary>
    Task RunAsync(CancellationToken stopping);
}

/// <summary>
/// Represents one term as the journal's writer. It validates submissions and passes them to the ledger's current block source:
/// <see cref="OwnBlocks"/> at first, and <see cref="CommitteeBlocks"/> after the vote to switch.
/// </summary>
internal sealed partial class LedgerSequencer : IAsyncDisposable
{
    private readonly JournalWriter _writer;
    private readonly SubmissionChecks _checks;
    private readonly CommitteeBlocks _committee;
    private readonly CancellationTokenSource _stopping;
    private volatile IBlockSource _source;
    private int _disposed;

    private LedgerSequencer(JournalWriter writer, SubmissionChecks checks, OwnBlocks own, CommitteeBlocks committee, ILogger logger)
    {
        (_writer, _checks, _committee) = (writer, checks, committee);
        _source = writer.Machine.OrdersByCommittee ? committee : own;
        _stopping = CancellationTokenSource.CreateLinkedTokenSource(writer.Ending);
        Completion = Task.Run(() => RunAsync(logger), CancellationToken.None);
    }

    /// <summary>The number of durable journal entries.</summary>
    public long Head => _writer.Head;

    /// <summary>Completes when the sequencer can no longer write.</summary>
    public Task Completion { get; }

    /// <summary>Becomes the writer of the journal, founds the network if the journal is empty, and catches up.</summary>
    public static async Task<LedgerSequencer> StartAsync(
        LedgerFounding founding, LedgerReplica replica, NetworkClock clock, LedgerSequencerOptions options, ILogger logger,
        CancellationToken cancellationToken, TransactionPool? committeePool = null)
    {
        JournalWriter writer = await replica.LeadAsync(founding, cancellationToken);
        SubmissionChecks checks = new(options.QueueLength);
        OwnBlocks own = new(writer, replica, founding.Certificates, checks, clock, options);
        CommitteeBlocks committee = new(writer, replica, committeePool ?? new(replica, clock, options), clock);
        return new LedgerSequencer(writer, checks, own, committee, logger);
    }

    /// <summary>Creates the exception that waiting callers get when the sequencer has stopped.</summary>
    public static OperationCanceledException Stopped() => new("The ledger's orderer stopped; send again.");

    /// <summary>Orders one signed transaction, and replies once it is durable or rejected.</summary>
    public Task<SubmissionReply> SubmitAsync(byte[] signedTransaction, PaymentFence? fence = null) =>
        _checks.TryQueue(() => Check(signedTransaction, fence)) ?? TurnAway();

    /// <summary>Appends a block that the committee has decided.</summary>
    public Task<long> AppendDecidedAsync(ulong height, byte[] entry) =>
        _source == _committee ? _committee.AppendAsync(height, entry) : throw Stopped();

    public async Task<long> AdvanceClockAsync(TimeSpan by) => await _source.AdvanceClockAsync(by);

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) == 1)
            return;
        await _stopping.CancelAsync();
        await Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _checks.CompleteAsync();
        _stopping.Dispose();
    }

    private Task<SubmissionReply> Check(byte[] bytes, PaymentFence? fence)
    {
        SignedTransaction signed;
        try
        {
            signed = SignedTransaction.FromBytes(bytes);
        }
        catch (ProtocolException exception)
        {
            return Refuse((exception as LedgerException)?.Reason ?? SubmissionChecks.Malformed);
        }

        return signed.HasValidSignature ? _source.SubmitAsync(signed, fence) : Refuse(Reason.EInvalidSignature);
    }

    /// <summary>
    /// Handles a submission that cannot be queued. A sole orderer rejects it. If the committee orders the ledger, the call times out
    /// instead, because other members may already have the transaction.
    /// </summary>
    private Task<SubmissionReply> TurnAway() => _source == _committee || Completion.IsCompleted
        ? Task.FromException<SubmissionReply>(new TimeoutException("The ledger's orderer is busy, or has stopped; send again."))
        : Refuse(SubmissionRefusals.ResourceExhausted);

    private Task<SubmissionReply> Refuse(string reason) => Task.FromResult(new SubmissionReply(reason, null, Head));

    private async Task RunAsync(ILogger logger)
    {
        try
        {
            for (; ; _source = _committee)
                await _source.RunAsync(_stopping.Token);
        }
        catch (Exception ex) when (!_stopping.IsCancellationRequested)
        {
            Log.Stopped(logger, ex);
            throw;
        }
        finally
        {
            await _writer.DisposeAsync();
        }
    }

    private static partial class Log
    {
        [LoggerMessage(1, LogLevel.Debug, "The ledger's orderer stops: its journal refused an append.")]
        public static partial void Stopped(ILogger logger, Exception failure);
    }
}
