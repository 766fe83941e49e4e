namespace Walrus.Client.Health;

// The problems of the gateway.
internal static partial class Problems
{
    public static readonly ProblemKind Drained = new("drained", Risk.FailsRequests)
    {
        Title = new("The gateway is drained", "The gateway was drained"),
        Cause = "An operator has [drained](admin-api.md) the gateway.",
        Remedy = "When the maintenance is over, send `POST /admin/v1/gateway/resume`.",
        Reporter = "gateway",
        Stops = ListenerRoles.Gateway | ListenerRoles.S3,
    };

    public static readonly ProblemKind GatewayFunds = new("gateway_funds", Risk.FailsRequests)
    {
        Title = new("The gateway's account is running low", "The gateway's account was running low"),
        Cause = "The account pays for less than 100 GiB for one epoch.",
        Remedy = "Send WAL to the account. The log has the command.",
        Reporter = "gateway",
        Basis = Basis.Ledger,
    };

    public static readonly ProblemKind RenewalsFailing = new("renewals_failing", Risk.LosesData)
    {
        Title = new("Renewals of kept blobs are failing", "Renewals of kept blobs were failing"),
        Cause = "A [kept blob](../use/publishing.md#keep-it-for-years) is due and has funds, but this gateway cannot renew it. "
            + "Other gateways may.",
        Remedy = "Fix the cause that the log names before those blobs expire. With fees, the gateway's account needs a little WAL once.",
        Reporter = "gateway",
        Grace = TimeSpan.FromMinutes(1),
    };

    public static readonly ProblemKind ReadsUnsettled = new("reads_unsettled", Risk.None)
    {
        Title = new("Payments for reads cannot be settled", "Payments for reads could not be settled"),
        Cause = "Vouchers for paid reads cannot be settled or saved.",
        Remedy = "Fix the cause that the log names, or you may not be paid for those reads.",
        Reporter = "gateway",
    };

    public static readonly ProblemKind ProbesSkipped = new("probes_skipped", Risk.WeakensProtection)
    {
        Title = new("Clients are probing too many blobs", "Clients were probing too many blobs"),
        Cause = "Clients probe too many blobs, so publishing may reuse lost packs.",
        Remedy = "Limit `/v1/holdings` at your proxy. No stored blob is affected, but until then a new publication may reuse a pack "
            + "without checking it.",
        Reporter = "gateway",
        Grace = TimeSpan.FromSeconds(30),
    };
}
