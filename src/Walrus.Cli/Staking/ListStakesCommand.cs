using System.CommandLine;
using System.Globalization;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Client.Text;

namespace Walrus.Cli.Staking;

/// <summary><c>walrus list-staked-wal</c>: shows what an account's stakes are worth, and what they have earned.</summary>
internal sealed class ListStakesCommand(CommandConsole console)
{
    private readonly Option<string> _stakedOnly = Flag.Create("--staked-only", "Only stakes whose withdrawal has not been requested.");
    private readonly Option<string> _withdrawingOnly =
        Flag.Create("--withdrawing-only", "Only stakes whose withdrawal has been requested.");
    private readonly Option<string> _byEpoch = Flag.Create("--by-epoch", "Also show what each stake earned in its last 30 epochs.");
    private readonly Option<string> _before =
        new Option<string>("--before") { Description = "Like --by-epoch, for the 30 epochs before this one.", HelpName = "EPOCH" }
            .Accept(static text => uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _), "an epoch's number");

    public Command Create()
    {
        Command command = new("list-staked-wal", "Lists the stakes of the account, with their worth and warnings.")
        {
            _stakedOnly, _withdrawingOnly, _byEpoch, _before,
        };
        command.Validators.Add(result =>
        {
            if (result.GetResult(_stakedOnly) is not null && result.GetResult(_withdrawingOnly) is not null)
                result.AddError($"Give either {_stakedOnly.Name} or {_withdrawingOnly.Name}.");
        });
        return command.Signs(console, ListAsync);
    }

    private static void WriteText(TextWriter output, List<StakeBody> stakes, bool byEpoch)
    {
        if (stakes.Count == 0)
            return;
        TextTable table = new("STAKE", "NODE", "AMOUNT", "WORTH", "EARNED", "STATE", "WITHDRAWAL");
        foreach (StakeBody stake in stakes)
        {
            table.Add(
                $"{stake.Id}", stake.NodeName, HumanText.Wal(stake.Principal), HumanText.Wal(stake.Worth), DescribeGain(stake.Earned()),
                stake.DescribeState(), stake.DescribeWithdrawal());
        }

        table.WriteTo(output);
        foreach (NodeWarningBody warning in stakes.SelectMany(static stake => stake.Warnings).Distinct())
            output.WriteLine($"Warning: {warning.Message.Visible()}");
        foreach (StakeBody stake in stakes.Where(stake => byEpoch && stake.Earnings.Length > 0))
            WriteEarnings(output, stake);
    }

    private static void WriteEarnings(TextWriter output, StakeBody stake)
    {
        output.WriteLine();
        output.WriteLine($"Stake {stake.Id} with {stake.NodeName.Visible()}:");
        TextTable table = new("EPOCH", "EARNED");
        foreach (EpochEarningBody past in stake.Earnings)
            table.Add($"{past.Epoch}", DescribeGain(past.Earned));
        table.WriteTo(output);
    }

    private static string DescribeGain(ulong frost) => frost == 0 ? "nothing" : HumanText.Wal(frost);

    private async Task<IReport> ListAsync(AccountSession session, ParseResult parsed, CancellationToken cancellationToken)
    {
        uint? before = parsed.GetValue(_before) is { } text ? uint.Parse(text, CultureInfo.InvariantCulture) : null;
        List<StakeBody> stakes =
            await session.Gateway.Ledger.ListStakesAsync(session.Account.Address, before, cancellationToken).ToListAsync(cancellationToken);
        if (stakes.Count == 0)
            console.Error.WriteLine($"Note: account {session.Account.Address} has no stakes.");
        stakes.RemoveAll(stake => parsed.Has(stake.WithdrawEpoch is null ? _withdrawingOnly : _stakedOnly));
        return new Report(
            output => WriteText(output, stakes, byEpoch: parsed.Has(_byEpoch) || before is not null),
            json => ApiJson.Write(json, stakes.ToArray()));
    }
}
