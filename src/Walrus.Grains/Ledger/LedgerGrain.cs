using System.Diagnostics;
using Microsoft.Extensions.Logging;
using Orleans.Placement;
using Walrus.Client.Watching;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Placement;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Runtime.Replication.Pool;
using Walrus.Runtime.Replication.Replica;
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
    private LedgerOrdering? _ordering;

    /// <summary>
    /// The first call starts the orderer. <see cref="Grain.OnActivateAsync"/> must not, because Orleans skips
    /// <see cref="OnDeactivateAsync"/> for a grain that it drops during its activation, whose orderer would then keep the journal's lock.
    /// </summary>
    private LedgerOrdering Ordering => _ordering ??= StartOrdering();

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        if (_ordering is not null)
            await _ordering.DisposeAsync();
    }

    public async Task<SubmissionReply> SubmitAsync(LedgerSubmission submission)
    {
        using Activity? trace = WalrusTelemetry.Activities.StartActivity("order transaction");
        LedgerSequencer sequencer = await Ordering.GetAsync();
        return await sequencer.SubmitAsync(submission.SignedTransaction, submission.Fence) with { Orderer = _host };
    }

    public Task<long> GetHeadAsync() => Ordering.GetHeadAsync();

    public async Task<long> AdvanceClockAsync(TimeSpan by) => await (await Ordering.GetAsync()).AdvanceClockAsync(by);

    public async Task<long> AppendDecidedAsync(ulong height, byte[] entry) =>
        await (await Ordering.GetAsync()).AppendDecidedAsync(height, entry);

    private LedgerOrdering StartOrdering()
    {
        LedgerOrdering ordering = LedgerOrdering.Start(journal, founding, replica, clock, options, logger, probe, pool);
        LeaveWhenOverAsync(ordering).Ignore();
        return ordering;
    }

    private async Task LeaveWhenOverAsync(LedgerOrdering ordering)
    {
        await ordering.Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        DeactivateOnIdle();
    }
}
