using System.CommandLine;
using System.Globalization;
using System.Numerics;
using Walrus.Cli.Output;
using Walrus.Client.Json;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Ledger.Renewing;

namespace Walrus.Cli.Evm;

/// <summary><c>walrus evm endow</c>: creates or adds to a deposit that pays a keeper to renew blobs.</summary>
internal static class EndowCommand
{
    // Limits the notice period that a gateway can quote. A very long period would prevent the owner from replacing the keeper.
    private const ulong MaxNotice = 30 * Endowment.Day;

    public static Command Create(CommandConsole console)
    {
        Option<string> token = EvmOptions.Token(), address = EvmOptions.Escrow();
        Option<string> duration = EvmOptions.Duration("--for", "How much time to pay for, such as 5y.");
        Option<string> existing = EvmOptions.Number("--endowment", "Add to this endowment, instead of naming blobs.");
        Option<string> lapse = EvmOptions.Duration("--lapse", "Allow a withdrawal after this much unpaid time; at least 90d.");
        duration.Required = true;
        Command command = new("endow", "Pays in advance for the renewal of blobs that were ordered.")
        {
            duration, existing, lapse, token, address,
        };
        BlobChoice choice = new(command);
        Payment payment = new(command);
        return command.OnChain(console, signs: true, async (session, parsed) =>
        {
            Deployment deployment = await session.OpenForPaymentAsync(parsed.AddressOf(address));
            EscrowContract escrow = deployment.Escrow;
            BigInteger? id = parsed.NumberOf(existing);
            if (parsed.SecondsOf(lapse) is { } unpaid)
                await CheckLapseAsync(session, escrow, unpaid, isNew: id is null);
            using WalrusClient walrus = new(session.Gateway.Uploads, new WalrusClientOptions());
            ChosenBlobs? blobs = id is null ? await choice.ReadAsync(session, walrus, parsed) : null;
            ulong least = await GetShortestTimeAsync(session, deployment);
            Endowment terms = blobs is null
                ? await GetFundableAsync(session, deployment, id!.Value, least)
                : await QuoteAsync(session, deployment, blobs, parsed.AddressOf(token) ?? default, parsed.SecondsOf(lapse) ?? 0);

            Money price = new(terms.PriceOf(parsed.SecondsOf(duration)!.Value), terms.Token);
            RequireUseful(terms, price.Amount, least);
            string orLapses = terms.Lapse == 0 ? "" : $", or after {terms.Lapse / Endowment.Day} unpaid days";
            console.Error.WriteLine($"That costs {price}. The owner can withdraw it only if the light client freezes{orLapses}.");
            ContractCall call = blobs is null
                ? escrow.FundAtRate(id!.Value, terms, price.Amount)
                : escrow.Endow(terms with { Balance = price.Amount }, blobs.Contents.ToBytes());
            Receipt paid = await payment.SendAsync(session, parsed, escrow, price, call);
            return await ChosenEndowment.ReportAsync(session, escrow, paid, id, isPayment: true);
        });
    }

    private static async Task CheckLapseAsync(EvmSession session, EscrowContract escrow, ulong lapse, bool isNew)
    {
        if (!isNew)
            throw new CommandFailedException("--lapse can be chosen only when an endowment is created.", "Nothing was spent.");
        if (lapse < Endowment.MinLapse)
            throw new CommandFailedException($"--lapse must be at least {Endowment.MinLapse / Endowment.Day}d.", "Nothing was spent.");
        await session.RequireOptionsAsync(escrow, "let an endowment lapse");
    }

    private static async Task<Endowment> GetFundableAsync(EvmSession session, Deployment deployment, BigInteger id, ulong least)
    {
        ChosenEndowment endowment = await ChosenEndowment.ReadAsync(session, deployment.Escrow, id);
        KeeperEndowmentBody? plan = await session.Keeper.FindPlanAsync(deployment, endowment);
        endowment.RequireFundable(plan);
        Endowment terms = endowment.Terms;
        if (plan is null && endowment.IsOverdue)
            session.Console.Error.WriteLine("Warning: no claim has paid for today, so its blobs may have expired.");
        if (plan?.Obstacle is not { } obstacle || !endowment.Matches(plan))
            return terms;

        string problem = $"stops on {EvmSession.Date(plan.LastsUntil)}: {obstacle.Visible()}.";
        bool leavesMoney = terms.Balance >= terms.PriceOf(least) && plan.LastsUntil + least < terms.FundedUntil(endowment.Now);
        if (leavesMoney && !plan.AwaitsOperator)
            throw new CommandFailedException(
                $"More money would not help. The keeper {problem}",
                "Nothing was spent. Its owner can run `walrus evm replace-keeper`, or `walrus evm raise-rate` on an escrow of 1.2.");
        session.Console.Error.WriteLine($"Warning: so far, the keeper {problem} Check `walrus evm status` once this payment is final.");
        return terms;
    }

    /// <summary>
    /// Returns the minimum number of seconds that an endowment should pay for. A smaller balance might not cover the gas that the keeper
    /// spends to claim it. At a quoted rate, covering that gas takes up to a quarter of the maximum blob lifetime, plus two epochs for
    /// rounding.
    /// </summary>
    private static async Task<ulong> GetShortestTimeAsync(EvmSession session, Deployment deployment)
    {
        uint longest = (await session.Gateway.Ledger.GetInfoAsync(session.Cancellation)).MaxEpochsAhead;
        return (RenewalRules.Window(longest) + 2) * deployment.Terms.EpochDurationMs / 1000;
    }

    private static void RequireUseful(Endowment terms, BigInteger amount, ulong least)
    {
        if (terms.Balance + amount >= terms.PriceOf(least))
            return;
        string enough = least < Endowment.Day ? $"{least}s" : $"{(least + Endowment.Day - 1) / Endowment.Day}d";
        throw new CommandFailedException(
            "That is too little to pay for a renewal and its gas.", $"Nothing was spent. Use --for {enough} or more.");
    }

    /// <summary>Gets the terms for a new endowment, which pays only for the time after the blobs' current expiry.</summary>
    private static async Task<Endowment> QuoteAsync(
        EvmSession session, Deployment deployment, ChosenBlobs blobs, EvmAddress token, ulong lapse)
    {
        await session.Keeper.RequireServesAsync(deployment);
        ulong stored = await GetStoredUntilAsync(session, blobs.Blobs.Select(static blob => blob.Id));
        KeeperQuoteBody quote = await session.Keeper.QuoteAsync(blobs.Sizes, token, seconds: null);
        if (quote.Notice > MaxNotice)
            throw new CommandFailedException(
                $"The keeper asks for {quote.Notice / Endowment.Day} days of notice.", "Nothing was spent. Choose another one with --url.");
        var rate = BigInteger.Parse(quote.RatePerDay, CultureInfo.InvariantCulture);
        return new Endowment(session.Account, EvmAddress.Parse(quote.Keeper), token, blobs.Root, quote.Size, rate, quote.Notice, stored, 0)
        {
            Lapse = lapse,
        };
    }

    /// <summary>
    /// Returns the date until which all blobs have a shared copy, and fails if one has none. A keeper can extend only shared copies, and an
    /// endowment is not refundable.
    /// </summary>
    public static async Task<ulong> GetStoredUntilAsync(EvmSession session, IEnumerable<BlobId> blobs)
    {
        uint epochs = uint.MaxValue;
        foreach (BlobId[] some in blobs.Chunk(HoldingsBody.MaxBlobs))
        {
            string path = $"/v1/holdings?blobs={string.Join(',', some)}";
            HoldingsBody found = await session.Gateway.Ledger.GetJsonAsync(path, ApiJson.Read<HoldingsBody>, session.Cancellation);
            foreach (HoldingBody blob in found.Blobs)
            {
                uint end = blob.SharedEndEpoch ?? throw new CommandFailedException(
                    $"The blob {blob.BlobId} has no shared permanent copy.", "Nothing was spent. Run `walrus evm order` for it first.");
                epochs = Math.Min(epochs, end - found.Epoch - 1);
            }
        }

        ulong now = await session.GetTimeAsync();
        return now + epochs * (await session.GetGenesisAsync()).EpochDurationMs / 1000;
    }
}
