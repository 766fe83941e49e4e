using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Placement;
using Walrus.Client.Watching;
using Walrus.Grains.Contracts.Ledger;
using Walrus.Grains.Time;
using Walrus.Storage.Journals;

namespace Walrus.Grains.Ledger;

/// <summary>The ledger grain's calls for consensus. Programs may implement <see cref="ILedgerGrain"/>, so it cannot grow.</summary>
[Alias("walrus.decided-blocks")]
internal interface IDecidedBlocks : IGrainWithIntegerKey
{
    /// <summary>Appends the journal entry of a decided block, unless it is there. Returns the journal head.</summary>
    [Alias("append-decided"), AlwaysInterleave, ResponseTimeout("00:00:04")]
    Task<long> AppendDecidedAsync(ulong height, byte[] entry);
}

/// <summary>
/// The ledger's orderer as an actor. That there is one of it is a habit of the runtime, not a promise: a second activation is
/// fenced off by the journal's position, and the one that loses deactivates itself.
/// </summary>
[KeepAlive, Immovable]
internal sealed class LedgerGrain(
    ILedgerJournal journal, LedgerFounding founding, LedgerReplica replica, NetworkClock clock, LedgerSequencerOptions options,
    TransactionPool pool, ILocalSiloDetails self, ILogger<LedgerGrain> logger, JournalProbe? probe = null)
    : Grain, ILedgerGrain, IDecidedBlocks
{
    private readonly string _host = $"{self.DnsHostName} ({self.SiloAddress.Endpoint})";
    private LedgerOrdering _ordering = null!;

    /// <summary>Activation returns at once, because it has a time limit and catching up with a long journal can take any time.</summary>
    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        _ordering = LedgerOrdering.Start(journal, founding, replica, clock, options, logger, probe, pool);
        LeaveWhenOverAsync().Ignore();
        return Task.CompletedTask;
    }

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) =>
        await _ordering.DisposeAsync();

    public async Task<SubmissionReply> SubmitAsync(LedgerSubmission submission)
    {
        using Activity? trace = WalrusTelemetry.Activities.StartActivity("order transaction");
        LedgerSequencer sequencer = await _ordering.GetAsync();
        return await sequencer.SubmitAsync(submission.SignedTransaction, submission.Fence) with { Orderer = _host };
    }

    public Task<long> GetHeadAsync() => _ordering.GetHeadAsync();

    public async Task<long> AdvanceClockAsync(TimeSpan by) => await (await _ordering.GetAsync()).AdvanceClockAsync(by);

    public async Task<long> AppendDecidedAsync(ulong height, byte[] entry) =>
        await (await _ordering.GetAsync()).AppendDecidedAsync(height, entry);

    private async Task LeaveWhenOverAsync()
    {
        await _ordering.Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        DeactivateOnIdle();
    }
}
