namespace Walrus.Client.Health;

// The problems of the ledger, its journal and its consensus.
internal static partial class Problems
{
    public static readonly ProblemKind JournalDamaged = new("journal_damaged", Risk.LosesData)
    {
        Title = new("The ledger's journal is damaged", "The ledger's journal was damaged"),
        Cause = "The daily scrub has found damage in the journal.",
        Remedy = "Do not restart the server yet. Restore the journal, from a backup or from the disks, before the next start.",
        Manual = "reference/failures.md#damaged-data",
        Reporter = "orderer",
        IsLogged = false,
    };

    public static readonly ProblemKind LedgerStalled = new("ledger_stalled", Risk.FailsRequests)
    {
        Title = new("The ledger is stalled", "The ledger was stalled"),
        Cause = "The process cannot read or write the journal, or the orderer does not respond. "
            + "With `--ledger`: none of its URLs responds, or the orderer's ledger has lost blocks.",
        Remedy = "Check the database or the journal's disk, and that the orderer runs. The log names the cause.",
        IsLogged = false,
        Hinders = NodeDuties.Votes | NodeDuties.Uploads,
        IsExplainedByLostDatabase = true,
    };

    public static readonly ProblemKind LedgerBehind = new("ledger_behind", Risk.FailsRequests)
    {
        Title = new("The server is behind the ledger", "The server was behind the ledger"),
        Cause = "The process executes blocks too slowly, or gets them late.",
        Remedy = "Check the server's load, and its link to the journal.",
        Grace = TimeSpan.FromSeconds(15),
        After = "90 s",
        Basis = Basis.Ledger,
        IsExplainedByLostDatabase = true,
    };

    public static readonly ProblemKind LedgerAhead = new("ledger_ahead", Risk.FailsRequests)
    {
        Title = new("The ledger is ahead of the server's clock", "The ledger was ahead of the server's clock"),
        Cause = "The next block is dated more than a minute ahead of this machine's clock, so the process waits.",
        Remedy = "Correct the clock, or accept the ledger's time with `--clock-catch-up`.",
        Reporter = "with `--ledger`",
    };

    public static readonly ProblemKind LedgerContact = new("ledger_contact", Risk.None)
    {
        Title = new("One of the ledger's URLs cannot be followed", "One of the ledger's URLs could not be followed"),
        Cause = "One URL of `--ledger` cannot be followed, but another can.",
        Remedy = "Check or replace the URL of `--ledger` that the log names. Another one still works.",
        Reporter = "with `--ledger`",
        Grace = TimeSpan.FromSeconds(10),
    };

    public static readonly ProblemKind LedgerDiskFull = new("ledger_disk_full", Risk.FailsRequests)
    {
        Title = new("The disk of the data folder is too full for the ledger", "The disk of the data folder was too full for the ledger"),
        Cause = "The disk of the data folder has too little room to merge the files of the [ledger's "
            + "store](../internals/ledger.md#the-store).",
        Remedy = "Free some space on that disk, or the server will stop.",
    };

    public static readonly ProblemKind LedgerInMemory = new("ledger_in_memory", Risk.None)
    {
        Title = new("The ledger's store cannot be opened", "The ledger's store could not be opened"),
        Cause = "The [ledger's store](../internals/ledger.md#the-store) could not be opened, so memory grows with the number of blobs.",
        Remedy = "Fix the cause that the log names, and restart. Until then, the server needs more memory.",
    };

    public static readonly ProblemKind LedgerHistory = new("ledger_history", Risk.None)
    {
        Title = new("The ledger's events or snapshots cannot be written", "The ledger's events or snapshots could not be written"),
        Cause = "Events or snapshots cannot be written, so events go missing or a rebuild takes longer.",
        Remedy = "Check the disk of the data folder, and restart. Blobs and the journal are not affected.",
        IsLogged = false,
    };

    public static readonly ProblemKind LedgerUnconfirmed = new("ledger_unconfirmed", Risk.FailsRequests)
    {
        Title = new("The server cannot tell whether its ledger is current", "The server could not tell whether its ledger is current"),
        Cause = "The committee orders the ledger, and since this process started, too few members have responded to tell whether it is "
            + "current.",
        Remedy = "Check the server's network, and that the other operators run.",
        Grace = TimeSpan.FromSeconds(3),
    };

    public static readonly ProblemKind CatchingUp = new("catching_up", Risk.FailsRequests)
    {
        Title = new("The server is catching up with the ledger", "The server was catching up with the ledger"),
        Cause = "The committee orders the ledger, and is ahead of this process. The reason says how far.",
        Remedy = "Wait. If it makes no progress, check the server's network and its disk, and that some operator has the blocks.",
        Manual = "run/operators.md#start-from-a-snapshot",
        Stops = ListenerRoles.Gateway | ListenerRoles.S3,
        Hinders = NodeDuties.Votes | NodeDuties.Uploads,
    };

    public static readonly ProblemKind SnapshotFailed = new("snapshot_failed", Risk.None)
    {
        Title = new("The ledger's snapshot for new operators is unavailable", "The ledger's snapshot for new operators was unavailable"),
        Cause = "This epoch's snapshot or its certificate cannot be read or written, so new operators must get it elsewhere.",
        Remedy = "Check the disk of the data folder.",
        Reporter = "node",
    };

    public static readonly ProblemKind UpgradeRequired = new("upgrade_required", Risk.FailsRequests)
    {
        Title = new("The server needs a later release to follow the ledger", "The server needed a later release to follow the ledger"),
        Cause = "The next block needs a later release, so the process has stopped following the ledger. "
            + "Its nodes keep serving their slivers.",
        Remedy = "Upgrade to the release that the log names.",
        Manual = "run/upgrade.md",
    };

    public static readonly ProblemKind NotVoting = new("not_voting", Risk.None)
    {
        Title = new("{node} is not voting", "{node} was not voting"),
        Cause = "The committee orders the ledger, and this member does not vote: it has no signing record, or cannot sync it.",
        Remedy = "Wait a minute, or check the disk of its data folder. "
            + "If the ledger has stopped, follow the guide for independent operators.",
        Manual = "run/operators.md#after-losing-the-data-folder",
        Reporter = "node",
        Basis = Basis.Committee,
        Hinders = NodeDuties.Votes,
    };

    public static readonly ProblemKind DoubleVote = new("double_vote", Risk.None)
    {
        Title = new("A member of the committee has voted twice", "A member of the committee voted twice"),
        Cause = "A member signed two conflicting votes in this epoch or the last.",
        Remedy = "Tell the member's operator that two processes may share its key. `GET /v1/ledger/consensus` has the evidence. The "
            + "ledger tolerates this from less than a third of the shards.",
    };

    public static readonly ProblemKind FeesHigh = new("fees_high", Risk.FailsRequests)
    {
        Title = new("High fees are holding up transactions", "High fees were holding up transactions"),
        Cause = "In the last minute, the process delayed or refused a transaction because of [high "
            + "fees](../run/operators.md#the-fee-budget).",
        Remedy = "Vote for a higher target with the command in the log, or raise `--fee-budget`.",
    };
}
