using System.Numerics;
using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Cli.Verification;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Evm.Sending;
using Walrus.Ledger.Networks;

namespace Walrus.Cli.Evm;

/// <summary>A chain and a gateway for the length of one command.</summary>
internal sealed record EvmSession(Chain Chain, Gateway Gateway, CommandConsole Console, CancellationToken Cancellation)
{
    public required EvmKey? Key { get; init; }

    public required SenderOptions Sending { get; init; }

    /// <summary>The genesis of --genesis.</summary>
    public required Genesis? Trusted { get; init; }

    public EvmAddress Account => Key!.Address;

    public KeeperClient Keeper => new(Gateway, Cancellation);

    public static string Date(ulong seconds) =>
        HumanText.Time(DateTimeOffset.FromUnixTimeSeconds((long)Math.Min(seconds, (ulong)DateTimeOffset.MaxValue.ToUnixTimeSeconds())));

    public static string Money(BigInteger amount, EvmAddress token) => token.IsZero ? $"{amount} wei" : $"{amount} units of {token}";

    public async Task<Genesis> GetGenesisAsync()
    {
        Genesis found = await Gateway.Ledger.GetGenesisAsync(Cancellation);
        GenesisChoice.Require(found, Trusted);
        return found;
    }

    /// <summary>Checks the contracts before anything is paid to them.</summary>
    public async Task<Deployment> OpenAsync(EvmAddress? escrow) =>
        await Deployment.OpenAsync(
            Chain, escrow ?? EvmAddress.Parse((await Keeper.DescribeAsync()).Escrow), await GetGenesisAsync(), Cancellation);

    public async Task<Receipt> TransactAsync(ContractCall call)
    {
        TransactionSender sender = new(Chain, await Chain.GetIdAsync(Cancellation), Key!, Sending, Console.Clock);
        return await sender.TransactAsync(call, hash => Console.Error.WriteLine($"Sent {call.Name}: {Hex.Of(hash)}"), Cancellation);
    }

    /// <summary>Asks at a terminal, and lets the escrow take an ERC-20.</summary>
    public async Task<Receipt> PayAsync(EscrowContract escrow, EvmAddress token, BigInteger amount, ContractCall call, bool hasConsent)
    {
        if (!hasConsent && Console.ReadAnswer is not null && !Console.Ask($"Pay {Money(amount, token)}?"))
            throw new CommandFailedException("Cancelled.", "Nothing was spent.");
        if (!token.IsZero)
            await TransactAsync(escrow.Approve(token, amount));
        return await TransactAsync(call);
    }
}
