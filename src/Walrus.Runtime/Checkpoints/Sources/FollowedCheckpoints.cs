using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Proofs;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Following;
using Walrus.Runtime.Replication.Replica;

namespace Walrus.Runtime.Checkpoints.Sources;

/// <summary>
/// The checkpoint source of a follower. It queries a contact first, so that the nodes do not have to sign once for every operator. If the
/// contact returns nothing valid, it collects the signatures from the nodes itself.
/// </summary>
internal sealed class FollowedCheckpoints(LedgerSources sources, LedgerReplica replica, LedgerFounding founding, IGrainFactory grains)
    : ICheckpointSource
{
    private const int MembersPerAttempt = 2;

    private readonly ClusterCheckpoints _own = new(grains);

    public Task<Checkpoint?> CertifyAsync(ulong height) => _own.CertifyAsync(height);

    public async Task<Checkpoint?> LatestAsync()
    {
        if (replica.OrdersByCommittee)
            return await _own.LatestAsync();
        (ulong height, CommitteeRoster? signers) =
            replica.Read(static machine => (machine.Head.Height, CheckpointGatherer.RosterOf(machine, machine.Head.Header)));
        Checkpoint? relayed = await QueryAsync(sources.Working.Take(1), async ledger =>
        {
            Checkpoint checkpoint = await ledger.GetCheckpointAsync();
            bool isExecuted = replica.Copier is { } copier && await copier.ReachAsync(checkpoint.Header.Height, CancellationToken.None);
            if (!isExecuted || signers is null || checkpoint.Header.Height < height)
                return null;
            checkpoint.Verify(signers, founding.Certificates);
            return checkpoint;
        });
        return relayed ?? await _own.LatestAsync();
    }

    public async Task<CommitteeHandover?> FindHandoverAsync(Epoch epoch)
    {
        if (replica.Headers.FindOpenTurn(epoch) is not { } turn)
            return null;
        return await QueryAsync(sources.Working.Concat(sources.Members(MembersPerAttempt)), async ledger =>
        {
            CommitteeHandover handover = await ledger.GetHandoverAsync(epoch);
            handover.Verify(turn.Outgoing, founding.Certificates);
            return handover.Checkpoint.Header == turn.Header ? handover : null;
        });
    }

    private static async Task<T?> QueryAsync<T>(IEnumerable<LedgerSource> candidates, Func<LedgerClient, Task<T?>> ask) where T : class
    {
        foreach (LedgerSource source in candidates)
        {
            try
            {
                if (await ask(source.Ledger) is { } found)
                    return found;
            }
            catch (Exception ex) when (ex is LedgerApiException or InvalidProofException)
            {
                // Ignore the failure, because the next source or the nodes can provide the same signatures.
            }
        }

        return null;
    }
}
