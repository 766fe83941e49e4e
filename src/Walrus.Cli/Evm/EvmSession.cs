using Walrus.Cli.Network;
using Walrus.Cli.Output;
using Walrus.Cli.Verification;
using Walrus.Client.Text;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Evm.Sending;
using Walrus.Ledger.Networks;

namespace Walrus.Cli.Evm;

/// <summary>The connections to a chain and a gateway for the duration of one command.</summary>
internal sealed record EvmSession(Chain Chain, Gateway Gateway, CommandConsole Console, CancellationToken Cancellation)
{
    private static readonly TimeSpan RetryLimit = TimeSpan.FromMinutes(2);

    public required EvmKey? Key { get; init; }

    public required SenderOptions Sending { get; init; }

    /// <summary>The genesis that the user specified with --genesis.</summary>
    public required Genesis? Trusted { get; init; }

    public EvmAddress Account => Key!.Address;

    public KeeperClient Keeper => new(Gateway, Cancellation);

    public static string Date(ulong seconds) =>
        HumanText.Time(DateTimeOffset.FromUnixTimeSeconds((long)Math.Min(seconds, (ulong)DateTimeOffset.MaxValue.ToUnixTimeSeconds())));

    public async Task<ulong> GetTimeAsync() => (await Chain.GetNextBlockAsync(Cancellation)).Time;

    public async Task<Genesis> GetGenesisAsync()
    {
        Genesis found = await Gateway.Ledger.GetGenesisAsync(Cancellation);
        GenesisChoice.Require(found, Trusted);
        return found;
    }

    /// <summary>Returns the escrow that the user has named, or else the gateway's. To sign, the gateway's must match the pin.</summary>
    public async Task<EvmAddress> ChooseEscrowAsync(EvmAddress? named)
    {
        EvmAddress escrow = named ?? EvmAddress.Parse((await Keeper.DescribeAsync()).Escrow);
        if (named is null && Key is not null)
            await (await EscrowPins.OpenAsync(this)).RequireAsync(escrow);
        return escrow;
    }

    public async Task<Deployment> OpenAsync(EvmAddress? escrow) =>
        await Deployment.OpenAsync(Chain, await ChooseEscrowAsync(escrow), await GetGenesisAsync(), Cancellation);

    /// <summary>Checks the contracts before anything is paid to them.</summary>
    public async Task<Deployment> OpenForPaymentAsync(EvmAddress? escrow)
    {
        Deployment deployment = await OpenAsync(escrow);
        if ((await deployment.LightClient.GetStatusAsync(await GetTimeAsync(), Cancellation)).IsFrozen)
            throw new CommandFailedException(
                "The light client is frozen, so this escrow can pay no keeper.",
                "Nothing was spent. The owner of an endowment can run `walrus evm move` or `walrus evm withdraw`.");
        // If the gateway supplies both the escrow and the genesis, comparing them proves nothing.
        if (Trusted is not null || escrow is not null)
            await new CommitteeTrail(this, await GetGenesisAsync()).RequireRecentAsync(deployment);
        return deployment;
    }

    public async Task RequireOptionsAsync(EscrowContract escrow, string action)
    {
        if (!await escrow.HasOptionsAsync(Cancellation))
            throw new CommandFailedException(
                $"The escrow {escrow.Address} is from release 1.1, and cannot {action}.", "Nothing was spent. This needs a newer escrow.");
    }

    public async Task<Receipt> TransactAsync(ContractCall call)
    {
        TransactionSender sender = new(Chain, await Chain.GetIdAsync(Cancellation), Key!, Sending, Console.Clock);
        try
        {
            return await sender.TransactAsync(call, hash => Console.Error.WriteLine($"Sending {call.Name}: {Hex.Of(hash)}"), Cancellation);
        }
        catch (OperationCanceledException)
        {
            throw new CommandFailedException(
                "Interrupted, but the transaction may still go through.", $"Check the transactions of {Account} before you pay again.");
        }
    }

    /// <summary>Retries a read that follows a payment, so that a rate limit or a lagging provider does not fail the command.</summary>
    public async Task<T> RetryAsync<T>(Func<Task<T>> read)
    {
        long started = Console.Clock.GetTimestamp();
        while (true)
        {
            try
            {
                return await read();
            }
            catch (ChainException) when (Console.Clock.GetElapsedTime(started) < RetryLimit)
            {
                await PauseAsync(started);
            }
        }
    }

    /// <summary>
    /// Pauses between polls. The delay grows over time, because finality can take 15 minutes and providers limit requests.
    /// </summary>
    public Task PauseAsync(long waitingSince)
    {
        double seconds = Math.Clamp(Console.Clock.GetElapsedTime(waitingSince).TotalSeconds / 8, 0.25, 10);
        return Task.Delay(TimeSpan.FromSeconds(seconds), Console.Clock, Cancellation);
    }
}
