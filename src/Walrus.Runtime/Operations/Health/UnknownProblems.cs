using Walrus.Client.Health;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Recovery;

namespace Walrus.Runtime.Operations.Health;

/// <summary>Selects the problems that this process cannot currently judge. They are treated as absent.</summary>
internal sealed class UnknownProblems(LedgerReplica replica, ILedgerJournal journal, DatabaseStatus database, RestoreHold restore)
{
    // These follow from a restore, and their advice would be wrong or harmful until it has ended.
    private static readonly ProblemKind[] OfRestore =
    [
        Problems.BlobsUnreadable, Problems.CompactAtRisk, Problems.NodeRebuilding, Problems.NodeRepairs, Problems.ChallengeMissed,
        Problems.EpochOverdue, Problems.ShardsOverdue,
    ];

    public bool Include(ProblemKind kind) =>
        RestsOnOutdatedState(kind) || FollowsFromLoss(kind) || (restore.IsOn && OfRestore.Contains(kind));

    private bool RestsOnOutdatedState(ProblemKind kind) => kind.Basis switch
    {
        Basis.Ledger => replica.MayBeOutdated,
        Basis.Committee => replica.IsBehind,
        _ => false,
    };

    /// <summary>One problem says that the ledger's database has gone back, and those that follow from it would give other advice.</summary>
    private bool FollowsFromLoss(ProblemKind kind) =>
        kind.IsExplainedByLostDatabase && journal is GuardedJournal && database.IsLedgerInDoubt;
}
