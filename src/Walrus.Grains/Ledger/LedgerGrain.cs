using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Orleans.Placement;
using Walrus.Client.Watching;
using Walrus.Grains.Contracts.Ledger;
using Walrus.Grains.Placement;
using Walrus.Grains.Time;
using Walrus.Storage.Journals;

namespace Walrus.Grains.Ledger;

/// <summary>
/// The grain that hosts the ledger's orderer. Orleans does not guarantee a single activation, so a duplicate is fenced off by the journal's
/// position, and the losing activation deactivates itself.
/// </summary>
[KeepAlive, Immovable]
[WalrusGrain("ledger")]
internal sealed class LedgerGrain(
    ILedgerJournal journal, LedgerFounding founding, LedgerReplica replica, NetworkClock clock, LedgerSequencerOptions options,
    TransactionPool pool, ILocalSiloDetails self, ILogger<LedgerGrain> logger, JournalProbe? probe = null)
    : Grain, ILedgerGrain, IDecidedBlocks
{
    private readonly string _host = $"{self.DnsHostName} ({self.SiloAddress.Endpoint})";
    private LedgerOrdering _ordering = null!;

    /// <summary>
    /// Returns immediately, because activation has a time limit and catching up with a long journal can take arbitrarily long.
    /// </summary>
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
