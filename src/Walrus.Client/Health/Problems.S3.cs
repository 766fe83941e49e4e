namespace Walrus.Client.Health;

// The problems of S3.
internal static partial class Problems
{
    public static readonly ProblemKind S3ObjectsLost = new("s3_objects_lost", Risk.LosesData)
    {
        Title = new("S3 has lost objects", "S3 had lost objects"),
        Cause = "The ledger lacks blobs that objects need, or restored names lack versions in compliance mode.",
        Remedy = "List them with `walrus s3 verify`, and store them again or delete them. "
            + "`walrus s3 restore --locked` brings back versions in compliance mode.",
        Reporter = "S3",
        Basis = Basis.Ledger,
    };

    public static readonly ProblemKind S3BlobsOverdue = new("s3_blobs_overdue", Risk.LosesData)
    {
        Title = new("S3's blobs have not been renewed in time", "S3's blobs were not renewed in time"),
        Cause = "[Nothing has renewed](s3.md#without-the-database) S3's blobs in time, so they will expire or have expired.",
        Remedy = "Start S3, fund its account, and restore its database, before the deadline in `walrus status`. "
            + "If you no longer need S3, move `buckets.key` away and restart.",
        Reporter = "with `buckets.key`",
    };

    public static readonly ProblemKind S3FundsLow = new("s3_funds_low", Risk.LosesData)
    {
        Title = new("S3's account is running low", "S3's account was running low"),
        Cause = "The account cannot keep its objects for 28 more days. Stores stop at 14.",
        Remedy = "Send WAL to the account. Objects expire when it cannot pay for their renewal.",
        Reporter = "S3",
        Basis = Basis.Ledger,
    };

    public static readonly ProblemKind S3RefillOff = new("s3_refill_off", Risk.WeakensProtection)
    {
        Title = new("S3's account gets no refills", "S3's account got no refills"),
        Cause = "The treasury's key file is damaged or unreadable, so the account gets no [refills](../run/operators.md#refills-for-s3).",
        Remedy = "Restore the treasury's key file, or set `--s3-refill 0` and fund the account yourself. Then restart. Objects expire "
            + "once the account is empty.",
        Reporter = "S3",
    };

    public static readonly ProblemKind S3Off = new("s3_off", Risk.LosesData)
    {
        Title = new("S3 is off, so nothing renews its objects", "S3 was off, so nothing renewed its objects"),
        Cause = "`buckets.key` is missing or unreadable, or `--roles` names S3 and it has no folder for its names or its key.",
        Remedy = "Restore `buckets.key`, or give S3 the folder that the log asks for. Then restart.",
        Reporter = "S3",
    };

    public static readonly ProblemKind S3MaintenanceFailing = new("s3_maintenance_failing", Risk.LosesData)
    {
        Title = new("S3's maintenance is failing", "S3's maintenance was failing"),
        Cause = "Packing, extending, deleting or a snapshot fails.",
        Remedy = "Fix the cause that the log names. Maintenance renews the objects, and saves their names on the network.",
        Reporter = "S3",
        Basis = Basis.Ledger,
        IsExplainedByLostDatabase = true,
    };

    public static readonly ProblemKind S3DatabaseDown = new("s3_database_down", Risk.LosesData)
    {
        Title = new("S3's database is unavailable", "S3's database was unavailable"),
        Cause = "S3's database is unreachable, belongs to another `buckets.key`, or was written by a newer release.",
        Remedy = "Check the database and its connection string. Nothing is lost if it comes back, but only it has the newest objects' "
            + "names.",
        Reporter = "S3",

        // A full disk still serves reads, so only a failed read takes S3 out of service.
        Stops = ListenerRoles.S3,
    };

    public static readonly ProblemKind S3DatabaseOutdated = new("s3_database_outdated", Risk.LosesData)
    {
        Title = new("S3's database is empty or outdated", "S3's database was empty or outdated"),
        Cause = "The network has a newer snapshot than the database, a [recovery copy](../run/recovery.md) has newer changes, or the "
            + "database is empty and the snapshots have [expired](s3.md#without-the-database).",
        Remedy = "Put the right database back, or run `walrus s3 restore`.",
        Reporter = "S3",
        Stops = ListenerRoles.S3,
        IsExplainedByLostDatabase = true,
    };

    public static readonly ProblemKind S3DatabaseReadOnly = new("s3_database_read_only", Risk.FailsRequests)
    {
        Title = new("S3's database takes no writes", "S3's database took no writes"),
        Cause = "Writes to the database fail.",
        Remedy = "Check the database's disk, and its synchronous standby.",
        Reporter = "S3",
    };

    public static readonly ProblemKind S3RootKeyMissing = new("s3_root_key_missing", Risk.FailsRequests)
    {
        Title = new("S3 has no root key", "S3 had no root key"),
        Cause = "The root key was [replaced](../use/s3.md#replace-a-key), and this process was started without the new one. The first "
            + "root key stays refused. Other keys work.",
        Remedy = "Set `Walrus__S3AccessKey` and `Walrus__S3SecretKey`, and restart the process.",
        Reporter = "S3",
    };

    public static readonly ProblemKind S3NamesLoading = new("s3_names_loading", Risk.FailsRequests)
    {
        Title = new("S3 is loading its names from the disks", "S3 was loading its names from the disks"),
        Cause = "The first start after a [recovery](../run/recovery.md) is loading the objects' names. This is not logged.",
        Remedy = "Wait. `walrus status --jobs` shows the progress of `s3_recovery`, or why it fails.",
        Reporter = "S3",
        Stops = ListenerRoles.S3,

        // This is a normal step of a recovery.
        IsLogged = false,
    };

    public static readonly ProblemKind S3NetworkFull = new("s3_network_full", Risk.FailsRequests)
    {
        Title = new("The server is full", "The server was full"),
        Cause = "An upload found no [room](../internals/s3.md#free-capacity), or the reserve is gone.",
        Remedy = "Delete as many objects, or add as much capacity, as the log says.",
        Reporter = "S3",
    };

    public static readonly ProblemKind S3DisksFull = new("s3_disks_full", Risk.WeakensProtection)
    {
        Title = new("The disks are too full for a snapshot of S3's names", "The disks were too full for a snapshot of S3's names"),
        Cause = "[Full disks](../internals/s3.md#full-disks) leave no room for a snapshot, so the last one names objects whose "
            + "space was freed.",
        Remedy = "Delete more objects, or free some space on the disks.",
        Reporter = "S3",
    };

    public static readonly ProblemKind S3CompactFallback = new("s3_compact_fallback", Risk.None)
    {
        Title = new("S3 is storing full blobs in compact or balanced buckets", "S3 was storing full blobs in compact or balanced buckets"),
        Cause = "Compact or balanced buckets have been getting [full blobs](s3.md#compact-and-balanced-buckets) for a minute.",
        Remedy = "Bring back the node that the log names, or fix the layout of the disks. Full blobs take more space.",
        Reporter = "S3",
        FollowsFrom = Outage.OfAnyNode,
        IsExplainedByDisk = true,
    };

    public static readonly ProblemKind S3WebhookFailing = new("s3_webhook_failing", Risk.None)
    {
        Title = new("A webhook is not accepting S3's events", "A webhook was not accepting S3's events"),
        Cause = "A [webhook](events.md#webhooks) does not accept its events, or has no URL.",
        Remedy = "Fix the webhook's target, or add it to `--s3-webhooks`. The events wait in a queue.",
        Reporter = "S3",
        Grace = TimeSpan.FromMinutes(1),
    };

    public static readonly ProblemKind S3EventsUndelivered = new("s3_events_undelivered", Risk.None)
    {
        Title = new("Some of S3's events have not been delivered", "Some of S3's events were not delivered"),
        Cause = "Events were set aside or lost, or may be missing after a restore.",
        Remedy = "Resend them with `walrus s3 webhook retry`. "
            + "If they are lost, compare your application with the bucket, and run `walrus s3 webhook clear`.",
        Reporter = "S3",
    };

    public static readonly ProblemKind S3DeliveryStalled = new("s3_delivery_stalled", Risk.None)
    {
        Title = new("The queue of a webhook is stalled", "The queue of a webhook was stalled"),
        Cause = "The server cannot read or update a webhook's queue.",
        Remedy = "Fix the cause that the log names. The queue is in S3's database.",
        Reporter = "S3",
        Grace = TimeSpan.FromMinutes(1),
    };
}
