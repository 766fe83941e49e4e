using System.CommandLine;
using System.Globalization;
using System.Numerics;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Json;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;

namespace Walrus.Cli.Evm;

/// <summary><c>walrus evm endow</c>: puts money aside from which a keeper renews blobs, or adds to it.</summary>
internal static class EndowCommand
{
    public static Command Create(CommandConsole console)
    {
        Option<string> token = EvmOptions.Token(), yes = SharedOptions.Yes();
        Option<string> duration = EvmOptions.Duration("--for", "How much time to pay for, such as 5y.");
        Option<string> existing = EvmOptions.Number("--endowment", "Add to this endowment, instead of naming blobs.");
        duration.Required = true;
        Command command = new("endow", "Pays in advance for the renewal of blobs that were ordered.") { duration, existing, token, yes };
        BlobChoice choice = new(command);
        return command.OnChain(console, signs: true, async (session, parsed) =>
        {
            EscrowContract escrow = (await session.OpenAsync(escrow: null)).Escrow;
            BigInteger? id = parsed.NumberOf(existing);
            using WalrusClient walrus = new(session.Gateway.Uploads, new WalrusClientOptions());
            ChosenBlobs? blobs = id is null ? await choice.ReadAsync(session, walrus, parsed) : null;
            Endowment terms = blobs is null
                ? await GetAsync(session, escrow, id!.Value)
                : await QuoteAsync(session, blobs, parsed.AddressOf(token) ?? default);

            BigInteger amount = (terms.RatePerDay * parsed.SecondsOf(duration)!.Value + Endowment.Day - 1) / Endowment.Day;
            console.Error.WriteLine($"That costs {EvmSession.Money(amount, terms.Token)}, returned only if the light client freezes.");
            ContractCall call = blobs is null
                ? escrow.Fund(id!.Value, terms.Token, amount)
                : escrow.Endow(terms with { Balance = amount }, blobs.Contents.ToBytes());
            Receipt paid = await session.PayAsync(escrow, terms.Token, amount, call, parsed.Has(yes));
            id ??= AbiReader.NumberOf(escrow.EventOf(paid, EscrowContract.Endowed).Topics[1]);
            ulong now = (await session.Chain.GetNextBlockAsync(session.Cancellation)).Time;
            return new FieldReport().AddEndowment(id.Value, await GetAsync(session, escrow, id.Value), now);
        });
    }

    public static async Task<Endowment> GetAsync(EvmSession session, EscrowContract escrow, BigInteger id) =>
        await escrow.FindEndowmentAsync(id, Chain.Latest, session.Cancellation)
        ?? throw new CommandFailedException($"The escrow has no open endowment {id}.", "Check its number.");

    /// <summary>It pays only for time after that which is stored already.</summary>
    private static async Task<Endowment> QuoteAsync(EvmSession session, ChosenBlobs blobs, EvmAddress token)
    {
        ulong stored = await FindStoredUntilAsync(session, blobs);
        KeeperQuoteBody quote = await session.Keeper.QuoteAsync(blobs.Sizes, token, seconds: null);
        var rate = BigInteger.Parse(quote.RatePerDay, CultureInfo.InvariantCulture);
        return new Endowment(session.Account, EvmAddress.Parse(quote.Keeper), token, blobs.Root, quote.Size, rate, quote.Notice, stored, 0);
    }

    /// <summary>A keeper can extend only shared copies, and the money of an endowment does not come back.</summary>
    private static async Task<ulong> FindStoredUntilAsync(EvmSession session, ChosenBlobs blobs)
    {
        uint epochs = uint.MaxValue;
        foreach (ChosenBlob[] some in blobs.Blobs.Chunk(HoldingsBody.MaxBlobs))
        {
            string path = $"/v1/holdings?blobs={string.Join(',', some.Select(static blob => blob.Id))}";
            HoldingsBody found = await session.Gateway.Ledger.GetJsonAsync(path, ApiJson.Read<HoldingsBody>, session.Cancellation);
            foreach (HoldingBody blob in found.Blobs)
            {
                uint end = blob.SharedEndEpoch ?? throw new CommandFailedException(
                    $"The blob {blob.BlobId} has no shared permanent copy.", "Nothing was spent. Run `walrus evm order` for it first.");
                epochs = Math.Min(epochs, end - found.Epoch - 1);
            }
        }

        ulong now = (await session.Chain.GetNextBlockAsync(session.Cancellation)).Time;
        return now + epochs * (await session.GetGenesisAsync()).EpochDurationMs / 1000;
    }
}
