using Walrus.Core.Identifiers;
using Walrus.Evm;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Checkpoints;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Gateway.Keeper.Work;

/// <summary>
/// Determines the next call that the light client needs: the first missing hand-over, or a refresh once a third of the trusting period has
/// passed.
/// </summary>
internal sealed class LightClientMaintenance(LedgerReplica replica, CheckpointKeeper checkpoints, LedgerFounding founding)
{
    private static readonly TimeSpan HandoverLimit = TimeSpan.FromSeconds(5);

    // The committee did not change in this range of epochs, so their hand-overs do not need to be read again.
    private (Epoch From, Epoch To) _unchanged;

    public async Task<ContractCall?> FindCallAsync(ChainView view, CancellationToken cancellationToken)
    {
        if (view.Client.IsFrozen)
            return null;
        LightClientContract client = view.Deployment.LightClient;
        (BlockHeader head, Epoch now) = replica.Read(static machine => (machine.Head.Header, machine.Epoch));
        Epoch first = view.Committees.Since > view.Client.Epoch ? view.Committees.Since : view.Client.Epoch;
        if (_unchanged.From != first)
            _unchanged = (first, first);
        for (; _unchanged.To < now; _unchanged.To = _unchanged.To.Plus(1))
        {
            CommitteeHandover handover = await GetHandoverAsync(_unchanged.To, cancellationToken);
            if (handover.Next.Hash == handover.Checkpoint.Header.CommitteeHash)
                continue;
            CommitteeRoster outgoing = await GetRosterAsync(_unchanged.To, cancellationToken);
            return IsAhead(handover.Checkpoint.Header, view) ? null : client.HandOver(handover, outgoing);
        }

        ulong period = view.Deployment.Terms.TrustingPeriod;
        // The first checkpoint of a new committee invalidates the previous committee's keys.
        bool isDue = view.TrustLeft <= period - period / 3, isFirst = view.Client.Epoch < view.Committees.Since;
        if (!(isDue || isFirst) || head.Height <= view.Client.Height || head.Epoch < first || IsAhead(head, view))
            return null;
        // If the ledger is stalled or its clock is far behind, avoid paying for a refresh for each of its blocks.
        if (!isFirst && head.TimestampMs / 1000 + period < view.Client.TrustedUntil + period / 6)
            return null;
        Checkpoint checkpoint = await checkpoints.CertifyAsync(head) ?? throw new ChainException("Too few nodes sign checkpoints.");
        return client.Refresh(checkpoint, await GetRosterAsync(head.Epoch, cancellationToken));
    }

    private static bool IsAhead(BlockHeader header, ChainView view) =>
        header.TimestampMs / 1000 > view.Time + LightClientContract.MaxClockLead;

    private async Task<CommitteeHandover> GetHandoverAsync(Epoch epoch, CancellationToken cancellationToken) =>
        await checkpoints.WaitForHandoverAsync(epoch, HandoverLimit, cancellationToken)
        ?? throw new ChainException($"The committee of epoch {epoch} has not signed its hand-over.");

    private async Task<CommitteeRoster> GetRosterAsync(Epoch epoch, CancellationToken cancellationToken) => epoch.Value == 1
        ? CommitteeRoster.First(founding.Genesis)
        : (await GetHandoverAsync(new Epoch(epoch.Value - 1), cancellationToken)).Next;
}
