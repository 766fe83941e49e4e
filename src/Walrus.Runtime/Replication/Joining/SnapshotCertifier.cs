using Microsoft.Extensions.Hosting;
using Walrus.Client.Ledger;
using Walrus.Client.StorageNodes;
using Walrus.Client.Work;
using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Snapshots;
using Walrus.Runtime.Operations.Time;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage;

namespace Walrus.Runtime.Replication.Joining;

/// <summary>Once an epoch, hashes the snapshot that this process took and gathers the committee's signatures for it.</summary>
internal sealed class SnapshotCertifier : BackgroundService
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(500), MaxPause = TimeSpan.FromMinutes(10);

    private readonly EpochSnapshots _snapshots;
    private readonly LedgerReplica _replica;
    private readonly CommitteeDirectory _committees;
    private readonly IStorageNodeConnector _connector;
    private readonly TimeProvider _time;

    public SnapshotCertifier(
        EpochSnapshots snapshots, LedgerReplica replica, CommitteeDirectory committees, IStorageNodeConnector connector, NetworkClock clock)
    {
        (_snapshots, _replica, _committees, _connector, _time) = (snapshots, replica, committees, connector, clock.Underlying);
        replica.OfferSnapshots(snapshots);
    }

    /// <summary>The reason why the newest snapshot cannot be offered, or null if nothing has failed.</summary>
    public string? Failure { get; private set; }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await _replica.WaitForPositionAsync(1, stoppingToken);
        foreach (long position in (await _snapshots.Stores.States.ListAsync(stoppingToken)).Take(1))
            await OfferAsync(position, isNew: false, stoppingToken);
        await foreach (long position in _snapshots.Written.ReadAllAsync(stoppingToken))
            await OfferAsync(position, isNew: true, stoppingToken);
    }

    private async Task OfferAsync(long position, bool isNew, CancellationToken stopping)
    {
        try
        {
            // At startup, avoid rehashing a snapshot that was certified in an earlier run.
            Certificate? kept = await _snapshots.FindCertificateAsync(position, stopping);
            SnapshotSummary summary = kept is not null && !isNew && await _snapshots.FitsAsync(position, SnapshotSummary.Of(kept), stopping)
                ? SnapshotSummary.Of(kept)
                : await _snapshots.SummarizeAsync(position, stopping);
            _snapshots.Computed = summary;
            Failure = null;
            Certificate? certificate = kept is not null && SnapshotSummary.Of(kept) == summary ? kept : null;
            if (certificate is null && (certificate = await GatherAsync(summary, stopping)) is not null)
                await _snapshots.Stores.Certificates.WriteAsync(position, [BcsFormat.ToBytes(certificate)], stopping);
            if (certificate is not null)
                _snapshots.Offer = new SnapshotOffer(position, summary, certificate);
        }
        catch (InvalidSnapshotException)
        {
            // The snapshot covers blocks that the ledger lost in a restore. The next epoch produces a new snapshot.
        }
        catch (Exception ex) when (ex is IOException or StorageException or UnauthorizedAccessException or BcsException)
        {
            Failure = $"This epoch's snapshot cannot be offered to new operators: {ex.Message}";
        }
    }

    /// <summary>
    /// Collects signatures until it has a certificate or the epoch ends. Other operators may take minutes to write their snapshots.
    /// </summary>
    private async Task<Certificate?> GatherAsync(SnapshotSummary summary, CancellationToken stopping)
    {
        Backoff backoff = new(FirstPause, MaxPause, _time);
        while (true)
        {
            using var waiting = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            await Task.WhenAny(backoff.PauseAsync(waiting.Token), _snapshots.Written.WaitToReadAsync(waiting.Token).AsTask());
            await waiting.CancelAsync();
            stopping.ThrowIfCancellationRequested();
            CommitteeRoster roster = _replica.Read(static machine => CommitteeRoster.Of(machine.CurrentCommittee));
            if (roster.Epoch > summary.Epoch || _snapshots.Written.Count > 0)
                return null;
            if (roster.Epoch == summary.Epoch && await QueryAllAsync(roster, summary, stopping) is { } certificate)
                return certificate;
        }
    }

    private async Task<Certificate?> QueryAllAsync(CommitteeRoster roster, SnapshotSummary summary, CancellationToken stopping)
    {
        byte[] message = summary.Message.ToBytes();
        SignedMessage?[] answers = await Task.WhenAll(roster.Members.Select(async member =>
        {
            try
            {
                return _committees.Locate(member.Node) is { } node
                    ? await LedgerSource.OfNode(_connector, node.Url, node.NetworkKey).GetSnapshotSignatureAsync(summary.Height, stopping)
                    : null;
            }
            catch (LedgerApiException)
            {
                // The node is down, or has not written the snapshot yet.
                return null;
            }
        }));
        ConfirmationAggregator signatures = new(roster.Certifying, summary.Message);
        for (ushort member = 0; member < answers.Length; member++)
        {
            if (answers[member] is { } signed && signed.SerializedMessage.Span.SequenceEqual(message))
                signatures.Add(member, signed);
        }

        return signatures.TryCertify()?.ForLedger(roster.Members.Length);
    }
}
