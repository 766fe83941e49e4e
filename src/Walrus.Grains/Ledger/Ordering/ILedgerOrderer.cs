using Walrus.Client.Http;
using Walrus.Client.Ledger;
using Walrus.Core.Bcs;
using Walrus.Grains.Contracts.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger.Transactions;

namespace Walrus.Grains.Ledger;

/// <summary>The ledger's orderer: the actor of this cluster, or another cluster.</summary>
public interface ILedgerOrderer
{
    /// <summary>Where the orderer was when it last answered, for messages; null if that is unknown.</summary>
    string? Host => null;

    /// <summary>Ensures that the ledger exists before the first request.</summary>
    Task StartAsync(CancellationToken cancellation);

    /// <summary>
    /// Orders one signed transaction; the reply comes once it is durable. The same bytes sent again are answered the same and applied
    /// once, so that an unknown outcome, which any other exception means, is resolved by sending again.
    /// </summary>
    Task<SubmissionReply> SubmitAsync(LedgerSubmission submission);

    /// <summary>Moves the network's clock forward, durably (development only). Returns the journal head afterwards.</summary>
    /// <exception cref="NotSupportedException">Another cluster orders the ledger.</exception>
    Task<long> AdvanceClockAsync(TimeSpan by);
}

/// <summary>The orderer's actor in this cluster.</summary>
public sealed class ClusterOrderer(IGrainFactory grains, NetworkClock clock) : ILedgerOrderer
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private ILedgerGrain Grain => field ??= grains.GetGrain<ILedgerGrain>(0);

    /// <inheritdoc/>
    public string? Host { get; private set; }

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                await Grain.GetHeadAsync().WaitAsync(cancellation);
                return;
            }
            catch (Exception) when (!cancellation.IsCancellationRequested)
            {
                // A failing orderer logs its failure where it runs; this process keeps trying.
                await Task.Delay(Pause, clock.Underlying, cancellation);
            }
        }
    }

    /// <inheritdoc/>
    public async Task<SubmissionReply> SubmitAsync(LedgerSubmission submission)
    {
        SubmissionReply reply = await Grain.SubmitAsync(submission);
        Host = reply.Orderer;
        return reply;
    }

    /// <inheritdoc/>
    public Task<long> AdvanceClockAsync(TimeSpan by) => Grain.AdvanceClockAsync(by);
}

/// <summary>Another cluster orders the ledger: transactions go to its gateway.</summary>
public sealed class RemoteOrderer(LedgerClient ledger) : ILedgerOrderer
{
    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellation) => Task.CompletedTask;

    /// <inheritdoc/>
    public async Task<SubmissionReply> SubmitAsync(LedgerSubmission submission)
    {
        ArgumentNullException.ThrowIfNull(submission);
        try
        {
            TransactionEffects effects = await ledger.SubmitAsync(SignedTransaction.FromBytes(submission.SignedTransaction));
            // The gateway had the block before it answered: the block is at or before its current position.
            ulong head = (await ledger.GetInfoAsync()).HeadHeight;
            return new SubmissionReply(null, BcsFormat.ToBytes(effects), RemoteLedgerJournal.PositionAfter(head));
        }
        catch (LedgerApiException refused)
            when (refused is { Status: ErrorStatus.FailedPrecondition or ErrorStatus.InvalidArgument, Reason: { } reason })
        {
            return new SubmissionReply(reason, null, 0);
        }
    }

    /// <inheritdoc/>
    public Task<long> AdvanceClockAsync(TimeSpan by) =>
        throw new NotSupportedException("The clock of this network is that of the cluster that orders its ledger.");
}
