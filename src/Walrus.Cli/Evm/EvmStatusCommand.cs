using System.CommandLine;
using System.Numerics;
using Walrus.Cli.Output;
using Walrus.Core.Identifiers;
using Walrus.Evm.Abi;
using Walrus.Evm.Contracts;
using Walrus.Ledger.Evm;
using Walrus.Ledger.Networks;

namespace Walrus.Cli.Evm;

/// <summary><c>walrus evm status</c>: checks a deployment against a genesis, and shows an order or an endowment.</summary>
internal static class EvmStatusCommand
{
    public static Command Create(CommandConsole console)
    {
        Option<string> escrow = EvmOptions.Escrow();
        Option<string> order = EvmOptions.OrderId("--order", "Also show this order.");
        Option<string> endowment = EvmOptions.Number("--endowment", "Also show this endowment.");
        Command command = new("status", "Checks the contracts against a genesis, and shows their state.") { escrow, order, endowment };
        return command.OnChain(console, signs: false, async (session, parsed) =>
        {
            Deployment deployment = await session.OpenAsync(parsed.AddressOf(escrow));
            ulong now = (await session.Chain.GetNextBlockAsync(session.Cancellation)).Time;
            FieldReport report = await DescribeAsync(session, deployment, now);
            if (Hex.FindWord(parsed.GetValue(order)) is { } id)
                report.Add("order", $"{await deployment.Escrow.GetStateAsync(id, session.Cancellation)}".ToLowerInvariant());
            if (parsed.NumberOf(endowment) is { } number)
                report.AddEndowment(number, await EndowCommand.GetAsync(session, deployment.Escrow, number), now);
            return report;
        });
    }

    public static FieldReport AddEndowment(this FieldReport report, BigInteger id, Endowment endowment, ulong now) => report
        .Add("endowment", $"{id}")
        .Add("keeper", $"{endowment.Keeper}")
        .Add("token", endowment.Token.ToTokenName())
        .Add("balance", $"{endowment.Balance}")
        .Add("ratePerDay", $"{endowment.RatePerDay}")
        .Add("paidUntil", endowment.PaidUntil == 0 ? null : EvmSession.Date(endowment.PaidUntil))
        .Add("lastsUntil", EvmSession.Date(endowment.FundedUntil(now)))
        .Add("lastsUntilIfUnclaimed", endowment.PaidUntil == 0 ? null : EvmSession.Date(endowment.FundedUntilIfUnclaimed));

    private static async Task<FieldReport> DescribeAsync(EvmSession session, Deployment deployment, ulong now)
    {
        LightClientStatus status = await deployment.LightClient.GetStatusAsync(now, session.Cancellation);
        TrustedCommittees trusted = await deployment.LightClient.GetCommitteesAsync(session.Cancellation);
        Genesis genesis = await session.GetGenesisAsync();
        CommitteeTrail trail = new(session, genesis);
        Epoch present = (await session.Gateway.Ledger.GetInfoAsync(session.Cancellation)).Epoch;
        if (trusted.Since > present)
            throw new CommandFailedException(
                $"The light client already trusts a committee for epoch {trusted.Since}, which cannot be checked yet.",
                "Run the command again when that epoch has begun.");
        await RequireAsync(trusted.Current, trusted.Since);
        if (trusted.Previous != default)
            await RequireAsync(trusted.Previous, trusted.PreviousSince);

        bool isCurrent = EvmFormat.Commitment(await trail.GetAsync(present)) == trusted.Current;
        return new FieldReport()
            .Add("chainId", long.CreateSaturating(deployment.ChainId))
            .Add("lightClient", $"{deployment.LightClient.Address}")
            .Add("escrow", $"{deployment.Escrow.Address}")
            .Add("checkedAgainst", session.Trusted is null ? "the gateway's genesis" : "the given genesis")
            .Add("state", status.IsFrozen ? "frozen" : isCurrent ? "live" : "awaitingHandOver")
            .Add("freezesAt", status.IsFrozen ? null : EvmSession.Date(status.TrustedUntil))
            .Add("height", long.CreateSaturating(status.Height))
            .Add("committeeSince", trusted.Since.Value)
            .Add("trustingPeriod", long.CreateSaturating(deployment.Terms.TrustingPeriod))
            .Add("maxProofAge", long.CreateSaturating(deployment.Terms.MaxProofAge));

        async Task RequireAsync(Bytes32 commitment, Epoch epoch)
        {
            if (EvmFormat.Commitment(await trail.GetAsync(epoch)) != commitment)
                throw new CommandFailedException(
                    $"The light client trusts a committee that the network did not have in epoch {epoch}.", "Do not use this deployment.");
        }
    }
}
