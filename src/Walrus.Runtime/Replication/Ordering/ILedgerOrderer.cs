using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Runtime.Replication.Ordering;

/// <summary>The ledger's orderer, which is either a grain in this cluster or another cluster.</summary>
internal interface ILedgerOrderer
{
    /// <summary>The orderer's host when it last responded, for use in messages, or null if it is unknown.</summary>
    string? Host => null;

    /// <summary>Ensures that the ledger exists before the first request.</summary>
    Task StartAsync(CancellationToken cancellation);

    /// <summary>
    /// Orders one signed transaction, and replies once it is durable. An exception means that the outcome is unknown, and the caller should
    /// resend the transaction. Resending the same bytes returns the same reply and applies the transaction only once.
    /// </summary>
    Task<SubmissionReply> SubmitAsync(LedgerSubmission submission);

    /// <summary>Durably advances the network's clock, and returns the new journal head. For development networks only.</summary>
    /// <exception cref="NotSupportedException">Another cluster orders the ledger.</exception>
    Task<long> AdvanceClockAsync(TimeSpan by);
}

/// <summary>Submits transactions to the orderer grain in this cluster.</summary>
internal sealed class ClusterOrderer(IGrainFactory grains, NetworkClock clock) : ILedgerOrderer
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
                // The process that hosts the orderer logs the failure, so this process only retries.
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
