namespace Walrus.Client.Health;

// The problems of the keeper, which serves orders from an Ethereum chain.
internal static partial class Problems
{
    public static readonly ProblemKind KeeperFailing = new("keeper_failing", Risk.LosesData)
    {
        Title = new("The keeper is failing", "The keeper was failing"),
        Cause = "A store, a transaction or a reading of the chain keeps failing or waiting, or the clocks of chain and network differ.",
        Remedy = "Fix the cause that the log names, because the keeper renews its customers' blobs. "
            + "If gas is expensive, raise `--evm-max-fee`.",
        Reporter = "gateway",
        Grace = TimeSpan.FromMinutes(1),
    };

    public static readonly ProblemKind KeeperEventsBehind = new("keeper_events_behind", Risk.LosesData)
    {
        Title = new("The keeper is behind the escrow's events", "The keeper was behind the escrow's events"),
        Cause = "The keeper cannot read the escrow, or is catching up with its events. It gives no quotes, but refreshes the light client.",
        Remedy = "Check `--evm-first-block`, and the cause in the log. The keeper cannot renew the endowments that it does not know.",
        Reporter = "gateway",
        After = "3 × `--evm-timeout`",
    };

    public static readonly ProblemKind KeeperWalLow = new("keeper_wal_low", Risk.LosesData)
    {
        Title = new("The keeper lacks the WAL for an order or a renewal", "The keeper lacked the WAL for an order or a renewal"),
        Cause = "The gateway's account cannot pay for an order or a renewal.",
        Remedy = "Send WAL to the gateway's account. Blobs expire when it cannot pay for their renewal.",
        Reporter = "gateway",
    };

    public static readonly ProblemKind KeeperGasLow = new("keeper_gas_low", Risk.WeakensProtection)
    {
        Title = new("The keeper is running out of gas", "The keeper was running out of gas"),
        Cause = "The keeper's account on the chain pays for fewer than 10 transactions.",
        Remedy = "Fund the keeper's account on the chain. Without gas it stops serving orders and endowments, whose blobs then expire.",
        Reporter = "gateway",
    };

    public static readonly ProblemKind KeeperCreditEnding = new("keeper_credit_ending", Risk.WeakensProtection)
    {
        Title = new("The rate of an endowment does not cover the gas", "The rate of an endowment did not cover the gas"),
        Cause = "An endowment's rate does not cover today's gas. "
            + "Its [credit](../run/keeper.md#when-gas-is-expensive) ends within one longest lifetime, with money left.",
        Remedy = "Ask the endowment's owner to raise its rate. Otherwise, that endowment's blob expires when its credit ends.",
        Reporter = "gateway",
    };

    public static readonly ProblemKind KeeperChainUnreachable = new("keeper_chain_unreachable", Risk.WeakensProtection)
    {
        Title = new("The keeper cannot read its chain", "The keeper could not read its chain"),
        Cause = "The [keeper](../run/keeper.md) cannot read its chain, or finds no escrow of this network there.",
        Remedy = "Check `--evm-chain` and `--evm-escrow`. The log names the cause. If this lasts, the blobs of endowments expire.",
        Reporter = "gateway",
        After = "3 × `--evm-timeout`",
    };

    public static readonly ProblemKind KeeperChainUnsupported = new("keeper_chain_unsupported", Risk.WeakensProtection)
    {
        Title = new("The keeper's RPC server lacks something that it needs", "The keeper's RPC server lacked something that it needs"),
        Cause = "The RPC server lacks [something that the keeper needs](../run/keeper.md#choose-an-rpc-server).",
        Remedy = "Use another RPC server, or `--evm-confirmations` if this one has no finalized block. The log names what it lacks.",
        Reporter = "gateway",
    };

    public static readonly ProblemKind LightClientExpiring = new("light_client_expiring", Risk.WeakensProtection)
    {
        Title = new("The light client is about to freeze", "The light client was about to freeze"),
        Cause = "Less than a third of the trusting period is left.",
        Remedy = "Solve the keeper's other problems now. Freezing is final, and the blobs of endowments are not renewed after it.",
        Reporter = "gateway",
    };

    public static readonly ProblemKind LightClientFrozen = new("light_client_frozen", Risk.LosesData)
    {
        Title = new("The light client is frozen", "The light client was frozen"),
        Cause = "The light client accepts nothing any more.",
        Remedy = "Run `walrus evm deploy`. Payers must take their refunds, and owners must move their endowments before their blobs "
            + "expire.",
        Reporter = "gateway",
        Replaces = [LightClientExpiring],
    };
}
