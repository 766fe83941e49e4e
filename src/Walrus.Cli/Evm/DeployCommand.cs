using System.CommandLine;
using Walrus.Cli.Output;
using Walrus.Client.Text;
using Walrus.Evm.Chains;
using Walrus.Evm.Contracts;
using Walrus.Ledger.Checkpoints;
using Walrus.Ledger.Networks;

namespace Walrus.Cli.Evm;

/// <summary><c>walrus evm deploy</c>: deploys a light client for this network, and an escrow that uses it.</summary>
internal static class DeployCommand
{
    private const ulong Hour = 60 * 60;

    public static Command Create(CommandConsole console)
    {
        Option<string> period = EvmOptions.Duration(
            "--trusting-period", "The light client freezes after this long without a refresh; two epochs, or an hour if that is longer.");
        Option<string> age = EvmOptions.Duration("--max-proof-age", "Older proofs are refused; 1h if not given.");
        Command command = new("deploy", "Deploys a light client for this network, and an escrow.") { period, age };
        return command.OnChain(console, signs: true, async (session, parsed) =>
        {
            if (await Precompiles.FindMissingAsync(session.Chain, session.Cancellation) is { Length: > 0 } missing)
                throw new CommandFailedException(
                    $"The chain lacks the precompiles for {string.Join(" and ", missing)}.", "Nothing was spent. Choose another chain.");
            Genesis genesis = await session.GetGenesisAsync();
            if (session.Trusted is null)
                console.Error.WriteLine("Warning: trusting the gateway's genesis. Use --genesis to check against one that you trust.");
            ulong seconds = ChoosePeriod(console, genesis, parsed.SecondsOf(period));
            LightClientTerms terms = new(NetworkId.Of(genesis).Bytes, genesis.EpochDurationMs, seconds, parsed.SecondsOf(age) ?? Hour);
            return await DeployAsync(session, genesis, terms);
        });
    }

    private static string Words(ulong seconds) => HumanText.Duration(TimeSpan.FromSeconds(seconds));

    private static ulong ChoosePeriod(CommandConsole console, Genesis genesis, ulong? given)
    {
        ulong leaving = 2 * genesis.EpochDurationMs / 1000, period = given ?? Math.Max(leaving, Hour);
        if (period * 1000 <= genesis.EpochDurationMs)
            throw new CommandFailedException(
                "The trusting period must be longer than an epoch, or anyone could freeze the client with an early hand-over.",
                $"Nothing was spent. Try --trusting-period {Math.Max(leaving, 1)}s.");
        console.Error.WriteLine(
            $"The trusting period is {Words(period)}. A keeper must refresh the light client within it, or it freezes for good. "
            + $"Stake can leave within {Words(leaving)}, and is not slashed.");
        if (period > leaving)
            console.Error.WriteLine("Warning: the period is longer, so the client may trust members who have nothing at stake.");
        return period;
    }

    private static async Task<IReport> DeployAsync(EvmSession session, Genesis genesis, LightClientTerms terms)
    {
        (Checkpoint checkpoint, CommitteeRoster signers) = await new CommitteeTrail(session, genesis).GetCheckpointAsync();
        ulong signed = checkpoint.Header.TimestampMs / 1000, now = await session.GetTimeAsync();
        if (signed > now + LightClientContract.MaxClockLead || signed + terms.TrustingPeriod <= now)
            throw new CommandFailedException(
                $"The newest checkpoint is from {EvmSession.Date(signed)}, but the chain's time is {EvmSession.Date(now)}.",
                "Nothing was spent. On a development network, advance the clock that is behind.");

        Receipt client = await session.TransactAsync(LightClientContract.Deploy(terms, checkpoint, signers));
        session.Console.Error.WriteLine($"The light client is at {client.Contract}.");
        Receipt escrow = await session.TransactAsync(EscrowContract.Deploy(client.Contract!.Value));
        session.Console.Error.WriteLine(
            $"Start a keeper before {EvmSession.Date(signed + terms.TrustingPeriod)}: "
            + $"--evm-chain URL --evm-key FILE --evm-escrow {escrow.Contract} --evm-first-block {escrow.Block}");
        Deployment deployed =
            await session.RetryAsync(() => Deployment.OpenAsync(session.Chain, escrow.Contract!.Value, genesis, session.Cancellation));
        return new FieldReport()
            .Add("chainId", long.CreateSaturating(deployed.ChainId))
            .Add("lightClient", $"{client.Contract}")
            .Add("escrow", $"{escrow.Contract}")
            .Add("firstBlock", (long)escrow.Block)
            .Add("trustingPeriod", (long)terms.TrustingPeriod)
            .Add("maxProofAge", (long)terms.MaxProofAge);
    }
}
