using Walrus.Client.Health;
using Walrus.Evm.Abi;
using Walrus.Evm.Chains;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Gateway.Keeper.Watching;

/// <summary>
/// Checks at startup that the RPC server supports everything the keeper needs, and reports what is missing. The check repeats until it
/// passes.
/// </summary>
internal sealed class ServerCheck(Chain chain, KeeperSettings settings, HealthRegistry health) : IJob
{
    public JobOptions Options { get; } =
        new("keeper_server_check") { StartsAtOnce = true, NeedsLedger = false, MaxBackoffPeriods = 20, IsReportedElsewhere = true };

    public TimeSpan Period => settings.IdlePause;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        try
        {
            // If even this request fails, the server is down or the API key is wrong. The chain monitor reports that.
            await chain.GetIdAsync(cancellationToken);
            List<string> missing = await FindMissingAsync(cancellationToken);
            string? reason = missing is [] ? null : string.Join(' ', missing);
            health.Report(Problems.KeeperChainUnsupported, reason);
            return reason is null ? StepResult.Finished : StepResult.FailedIf(reason);
        }
        catch (ChainException exception)
        {
            return StepResult.FailedIf(exception.Message);
        }
    }

    private async Task<List<string>> FindMissingAsync(CancellationToken cancellationToken)
    {
        List<string> missing = [];
        EvmAddress account = settings.Key.Address;
        ChainBlock latest = new(settings.FirstBlock, default, 0, 0);
        await TryAsync("blocks with a base fee", async () => latest = await chain.GetBlockAsync(Chain.Latest, cancellationToken));
        await TryAsync(
            "finalized blocks, or --evm-confirmations", () => chain.GetFinalBlockAsync(settings.Confirmations, cancellationToken));
        await TryAsync("gas prices", () => chain.GetGasPriceAsync(latest, cancellationToken));
        await TryAsync("balances", () => chain.GetBalanceAsync(account, cancellationToken));
        await TryAsync("pending nonces", () => chain.GetNonceAsync(account, Chain.Pending, cancellationToken));
        await TryAsync("gas estimates", () => Precompiles.MeasureSurchargeAsync(chain, account, cancellationToken));
        await TryAsync("receipts", () => chain.FindReceiptAsync(default, cancellationToken));
        await TryAsync("events", () => chain.GetLogsAsync(settings.Escrow, [], latest.Number, latest.Number, cancellationToken));
        await TryAsync("precompiles", async () =>
        {
            if (await Precompiles.FindMissingAsync(chain, cancellationToken) is { Length: > 0 } names)
                throw new ChainException($"The chain lacks {string.Join(" and ", names)}.");
        });
        return missing;

        async Task TryAsync(string need, Func<Task> probe)
        {
            try
            {
                await probe();
            }
            catch (ChainException ex) when (ex is not ChainUnreachableException)
            {
                missing.Add($"The keeper needs {need}. {ex.Message}");
            }
        }
    }
}
