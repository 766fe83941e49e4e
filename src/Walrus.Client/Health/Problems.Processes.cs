namespace Walrus.Client.Health;

// The problems of a process and its cluster, and the events in its life.
internal static partial class Problems
{
    public static readonly ProblemKind ClockWrong = new("clock_wrong", Risk.WeakensProtection)
    {
        Title = new("The clock is wrong", "The clock was wrong"),
        Cause = "The machine's clock has jumped, or disagrees with other machines or the ledger.",
        Remedy = "Correct the machine's clock with NTP. If it stays ahead for six hours, locks and old versions end early.",
        IsLogged = false,
    };

    public static readonly ProblemKind JobFailing = new("job_failing", Risk.WeakensProtection)
    {
        Title = new("A background job is failing", "A background job was failing"),
        Cause = "A background job keeps failing.",
        Remedy = "Fix the cause that the log names. `walrus status --jobs` shows the job, which keeps trying. Some jobs repair or renew "
            + "data.",
        Grace = TimeSpan.FromMinutes(1),
        IsExplainedByLostDatabase = true,
    };

    public static readonly ProblemKind NotifyFailing = new("notify_failing", Risk.WeakensProtection)
    {
        Title = new("Messages about incidents are not arriving", "Messages about incidents were not arriving"),
        Cause = "The receiver of `--notify-url` does not accept a [message](../reference/health.md#when-the-receiver-fails).",
        Remedy = "Run `walrus notify-test` to see why, and fix the receiver or its URL. The messages wait in a queue.",
        Reporter = "with `--notify-url`",
        Grace = TimeSpan.FromSeconds(10),
    };

    public static readonly ProblemKind OutlookFailing = new("outlook_failing", Risk.None)
    {
        Title = new("The outlook cannot be updated", "The outlook could not be updated"),
        Cause = "Part of the [outlook](../run/monitoring.md#what-runs-out-first) cannot be read, or its history cannot be saved.",
        Remedy = "Fix the cause that the log names. Until then, you may not be warned when space or funds run out.",
        Grace = TimeSpan.FromMinutes(1),
    };

    public static readonly ProblemKind ClusterNotJoined = new("cluster_not_joined", Risk.FailsRequests)
    {
        Title = new("The server cannot join its cluster", "The server could not join its cluster"),
        Cause = "The starting process cannot reach a running member, so it waits. Its nodes serve only reads.",
        Remedy = "Check the network and the firewall to the hosts that the log names.",
    };

    public static readonly ProblemKind PeerUnreachable = new("peer_unreachable", Risk.FailsRequests)
    {
        Title = new("Part of the cluster is unreachable", "Part of the cluster was unreachable"),
        Cause = "Other processes of the cluster do not respond.",
        Remedy = "Check the network, and that the other processes run. If all of them are silent, this host is cut off.",
        Grace = TimeSpan.FromSeconds(5),
        FollowsFrom = Outage.OfAnyNode,
    };

    public static readonly ProblemKind MembershipUnreadable = new("membership_unreadable", Risk.FailsRequests)
    {
        Title = new("The cluster's membership table cannot be read", "The cluster's membership table could not be read"),
        Cause = "The process cannot read the cluster's membership table.",
        Remedy = "Check the server's connection to PostgreSQL or Redis.",

        // A single failure may only mean that the database server has closed a connection. The table is read every five seconds.
        Grace = TimeSpan.FromSeconds(7.5),
        After = "10 s",
        IsLogged = false,
        IsExplainedByLostDatabase = true,
    };

    public static readonly ProblemKind DatabaseConnections = new("database_connections", Risk.FailsRequests)
    {
        Title = new("PostgreSQL allows too few connections", "PostgreSQL allowed too few connections"),
        Cause = "PostgreSQL allows fewer connections than the processes [may need](limits.md#database-connections).",
        Remedy = "Raise `max_connections`, or lower `Maximum Pool Size`.",
    };

    public static readonly ProblemKind DatabaseLoginRefused = new("database_login_refused", Risk.FailsRequests)
    {
        Title = new("PostgreSQL refuses new sessions", "PostgreSQL refused new sessions"),
        Cause = "PostgreSQL no longer accepts the process's user or password. Its open sessions work until they end.",
        Remedy = "Give the process the new password, or undo the change in PostgreSQL.",
    };

    public static readonly ProblemKind DatabaseStandbyLost = new("database_standby_lost", Risk.WeakensProtection)
    {
        Title = new("The database has lost its synchronous standby", "The database lost its synchronous standby"),
        Cause = "PostgreSQL had a synchronous standby and now commits without one, or it waits for one that is not connected.",
        Remedy = "Bring the standby back. If you have removed it on purpose, start every process with `--postgres-standby none`.",
        Manual = "run/database.md#what-the-status-says",

        // After a failover, Patroni names the next synchronous standby only once one has followed the new primary.
        Grace = TimeSpan.FromMinutes(1),
    };

    public static readonly ProblemKind CertificateExpiring = new("certificate_expiring", Risk.None)
    {
        Title = new("The TLS certificate is about to expire", "The TLS certificate was about to expire"),
        Cause = "Less than 14 days and less than a sixth of its lifetime are left.",
        Remedy = "Renew the certificate, and check the tool that should have done so.",
        Reporter = "gateway, S3, dashboard",
    };

    public static readonly ProblemKind CertificateExpired = new("certificate_expired", Risk.FailsRequests)
    {
        Title = new("The TLS certificate has expired", "The TLS certificate had expired"),
        Cause = "The certificate of `--tls-cert` has expired, so clients refuse it.",
        Remedy = "Renew the certificate.",
        Manual = "run/security.md#renew-the-certificate",
        Reporter = "gateway, S3, dashboard",
        Replaces = [CertificateExpiring],
    };

    public static readonly ProblemKind CertificateReloadFailed = new("certificate_reload_failed", Risk.None)
    {
        Title = new("The new TLS certificate cannot be loaded", "The new TLS certificate could not be loaded"),
        Cause = "The PEM files have changed and are unusable. The previous certificate stays in use.",
        Remedy = "Correct the PEM files. The previous certificate stays in use.",
        Reporter = "gateway, S3, dashboard",

        // The certificate and key files are not replaced at the same time.
        Grace = TimeSpan.FromSeconds(3),
    };

    public static readonly ProblemKind DashboardFailing = new("dashboard_failing", Risk.None)
    {
        Title = new("The dashboard cannot update its pages", "The dashboard could not update its pages"),
        Cause = "An open page cannot be updated.",
        Remedy = "Fix the cause that the log names. Until then, rely on `walrus status`.",
        Reporter = "dashboard",
    };

    public static readonly ProblemKind SignInProviderUnreachable = new("sign_in_provider_unreachable", Risk.FailsRequests)
    {
        Title = new("The dashboard cannot reach its sign-in provider", "The dashboard could not reach its sign-in provider"),
        Cause = "The dashboard has not been able to fetch the OpenID provider's configuration since it started.",
        Remedy = "Check `--oidc-authority`, and that the provider runs.",
        Reporter = "dashboard",
    };

    public static readonly ProblemKind ServerStopped = new("server_stopped", Risk.None)
    {
        Title = new("The server is being restarted", "The server was restarted"),
        Cause = "The server was stopped in an orderly way, and started again.",
        Remedy = "If nobody meant to restart it, see the log for who stopped it. Otherwise do nothing.",
        IsEvent = true,
    };

    public static readonly ProblemKind ServerCrashed = new("server_crashed", Risk.None)
    {
        Title = new("The server has crashed or lost power", "The server crashed or lost power, and was started again"),
        Cause = "The server started, and its last run had not ended in an orderly way.",
        Remedy = "Look for the cause in the system's log and at the end of the server's. Any damage is reported as a problem of its own.",
        IsEvent = true,
    };

    public static readonly ProblemKind Restored = new("restored", Risk.LosesData)
    {
        Title = new(
            "The server is being restored from a backup or from its disks",
            "The server was restored from a backup or from its disks"),
        Cause = "The server started after a restore or a recovery.",
        Remedy = "Changes after the restored state are gone. Run `walrus s3 verify`, store again what is missing, and take a new backup.",
        Manual = "run/backup.md#what-you-get-back",
        IsEvent = true,
    };
}
