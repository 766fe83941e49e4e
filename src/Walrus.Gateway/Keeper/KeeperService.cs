using System.Globalization;
using System.Numerics;
using System.Text.Json;
using Walrus.Client.Collections;
using Walrus.Client.Http;
using Walrus.Client.Json;
using Walrus.Client.Work;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Evm;
using Walrus.Evm.Abi;
using Walrus.Evm.Contracts;
using Walrus.Gateway.Evm;
using Walrus.Gateway.Keeper.Indexing;
using Walrus.Gateway.Keeper.Watching;
using Walrus.Gateway.Keeper.Work;
using Walrus.Ledger.Evm;

namespace Walrus.Gateway.Keeper;

/// <summary>Serves the keeper's routes from the cached chain state, so that no request waits for the chain.</summary>
internal sealed class KeeperService(
    KeeperSettings settings, ChainMonitor monitor, EscrowIndex index, Planner planner, StagedBlobs staged, BoundedWork work,
    EscrowMonitor events, KeeperHealth health) : IKeeperService
{
    // The time allowed for the order to become final and for the upload.
    private const ulong OrderTime = 6 * 60 * 60;

    // The factors by which the gas price may rise before a quoted order or endowment becomes unprofitable.
    private const int OrderGasReserve = 2, EndowmentGasReserve = 4;

    private Market Market => planner.ReadMarket(monitor.View ?? throw Unavailable("the keeper has not read its chain yet"));

    /// <summary>The reason why the index may be missing final events, or null if it is up to date.</summary>
    private string? StaleReason =>
        monitor.Failure is not null ? "the keeper cannot read its chain"
        : !events.IsCurrent ? "the keeper has not read its chain's newest events"
        : null;

    public KeeperBody Describe()
    {
        Deployment deployment = Market.Chain.Deployment;
        return new KeeperBody(
            deployment.ChainId, $"{settings.Key.Address}", $"{deployment.LightClient.Address}", $"{settings.Escrow}", settings.FirstBlock,
            [.. settings.Prices.Tokens.Select(static price =>
                new KeeperTokenBody($"{price.Token}", Text(price.PerWal), Text(price.PerCoin)))],
            settings.Confirmations);
    }

    public KeeperQuoteBody Quote(long[] sizes, string? token, ulong? seconds)
    {
        Market market = Market;
        TokenPrice price = (EvmAddress.TryParseToken(token ?? "native", out EvmAddress address) ? settings.Prices.Find(address) : null)
            ?? throw new RefusalException(ErrorStatus.InvalidArgument, "TOKEN_NOT_ACCEPTED", "the keeper does not accept this token");
        if (sizes.Length > BlobTree.MaxBlobs || sizes.Any(size => size > market.Parameters.MaxBlobSize))
            throw RefusalException.Malformed($"an order has at most {BlobTree.MaxBlobs} blobs of {market.Parameters.MaxBlobSize} bytes");
        if (seconds is 0 || seconds > market.Lifetime)
            throw RefusalException.Malformed($"an order lasts from 1 to {market.Lifetime} seconds; an endowment keeps blobs for longer");
        if ((StaleReason ?? market.Obstacle) is { } obstacle)
            throw Unavailable(obstacle);

        ulong size = sizes.Aggregate(0UL, (sum, length) => sum + market.SizeOf(length)), lifetime = seconds ?? market.Lifetime;
        // Allow extra epochs, because the current epoch does not count toward the lifetime, and another may begin before the order is
        // stored.
        BigInteger cost = market.CostOfStoring(size, sizes.Length, market.EpochsIn(lifetime) + 3);
        if (cost > market.Funds)
            throw Unavailable("the keeper has too little WAL");
        return new KeeperQuoteBody(
            $"{settings.Key.Address}", $"{price.Token}", size, Math.Min(market.Chain.Time, market.NetworkTime) + lifetime,
            market.Now + Math.Min(OrderTime, market.Lifetime / 2), Text(price.Of(cost, OrderGasReserve * market.GasCost)),
            Text(RateOf(market, price, size, sizes.Length)), Endowment.Day);
    }

    public KeeperOrderBody FindOrder(string id) => Describe(Find(id));

    public KeeperEndowmentBody FindEndowment(ulong id)
    {
        if (StaleReason is { } cause)
            throw Unavailable(cause);
        EndowmentReport report = Array.Find(health.Report.Endowments, known => known.Id == id)
            ?? throw Unknown("ENDOWMENT_NOT_FOUND", "endowment");
        TokenPrice? price = settings.Prices.Find(report.Terms.Token);
        string? rate = price is null ? null : Text(RateOf(Market, price, report.Stored.Size, report.Stored.Blobs));
        return new KeeperEndowmentBody(
            report.LastsUntil, report.Obstacle ?? report.Shortfall, rate, !report.LacksBlobs, report.GuaranteedUntil,
            report.AwaitsOperator, Text(report.Terms.Balance), Text(report.Terms.RatePerDay));
    }

    public async Task<KeeperOrderBody> TakeAsync(string id, IBlobSource blob, CancellationToken cancellationToken)
    {
        OrderEntry order = Find(id);
        BlobEncoder encoder = new(Market.Parameters);
        BlobId uploaded = await work.RunAsync(() => encoder.ComputeMetadata(blob).BlobId, cancellationToken);
        await order.Turn.WaitAsync(cancellationToken);
        try
        {
            if (!order.Blobs.Contains(uploaded))
                throw new RefusalException(
                    ErrorStatus.InvalidArgument, "BLOB_NOT_ORDERED",
                    $"the order does not cover the blob {uploaded}{(order.Tree is null ? "; a collection's own blob comes first" : "")}");
            if (Describe(order).Missing.Contains(uploaded))
                Stage(order, uploaded, blob);
            return Describe(order);
        }
        finally
        {
            order.Turn.Release();
        }
    }

    /// <summary>Calculates the daily rate to quote, which allows for a 50% increase in the storage price.</summary>
    private static BigInteger RateOf(Market market, TokenPrice price, ulong size, int blobs)
    {
        uint epochs = market.EpochsPerRenewal;
        BigInteger cost = market.CostOfKeeping(size, epochs + 1) * 3 / 2 + (BigInteger)market.Keeping.RenewalFee * blobs;
        BigInteger renewal = price.Of(cost, EndowmentGasReserve * market.GasCost);
        return BigInteger.Max(1, TokenPrice.DivideUp(renewal * Endowment.Day, Math.Max(1, market.SecondsOf(epochs))));
    }

    private static string Text(BigInteger amount) => amount.ToString(CultureInfo.InvariantCulture);

    private static RefusalException Unavailable(string cause) => new(ErrorStatus.Unavailable, "KEEPER_UNAVAILABLE", cause);

    private static void ListManifest(OrderEntry order, BlobId collection, IBlobSource blob)
    {
        try
        {
            ManifestRoot.Require(blob.Length <= ManifestRoot.MaxBytes, "it is too long");
            byte[] bytes = new byte[blob.Length];
            blob.Read(0, bytes);
            order.List(ManifestRoot.Parse(bytes).Blobs.Select(static listed => listed.Id).Append(collection));
        }
        catch (InvalidManifestException exception)
        {
            order.Decline(exception.Message);
        }
    }

    private void Stage(OrderEntry order, BlobId id, IBlobSource blob)
    {
        Market market = Market;
        ulong size = order.Staged.Values.Append(blob.Length).Aggregate(0UL, (sum, length) => sum + market.SizeOf(length));
        if (size > order.Terms.Size)
            order.Decline(Planner.TooSmall(order.Terms.Size, size));
        else if (order.Tree is null)
            ListManifest(order, id, blob);
        if (order.Flaw is not null)
            return;
        staged.MakeRoom(blob.Length, index.Orders.Where(other => other != order && !other.Staged.IsEmpty));
        staged.Add(order, id, blob);
    }

    private OrderEntry Find(string id) =>
        index.Find(Hex.FindWord(id) ?? throw RefusalException.Malformed("an order's id is 0x and 64 hexadecimal digits"))
        ?? throw Unknown("ORDER_NOT_FOUND", "order");

    private RefusalException Unknown(string reason, string kind)
    {
        events.Hurry();
        return StaleReason is { } cause
            ? Unavailable(cause)
            : new RefusalException(ErrorStatus.NotFound, reason, $"no final block has this {kind} for this keeper");
    }

    private KeeperOrderBody Describe(OrderEntry order)
    {
        OrderReport report = planner.Plan(order, Market).Report;
        return new KeeperOrderBody(JsonNamingPolicy.CamelCase.ConvertName($"{report.Progress}"), report.Missing, report.Reason);
    }
}
