using System.Collections.Immutable;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Subsidies;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Divides FROST equally among the reward buckets of the next epochs. The remainder goes to the first bucket.</summary>
/// <param name="Amount">The amount in FROST.</param>
/// <param name="Epochs">The number of epochs, including the current epoch.</param>
[Command(70)]
internal sealed partial record AddSubsidy(ulong Amount, uint Epochs) : Command
{
    internal override void Execute(TransactionContext context) => SubsidyRules.Add(context, this);
}

/// <summary>Adds FROST to the reward buckets of the next epochs.</summary>
/// <param name="Amounts">The FROST for each epoch, starting with the current epoch.</param>
[Command(71)]
internal sealed partial record AddPerEpochSubsidies(ImmutableArray<ulong> Amounts) : Command
{
    internal override void Execute(TransactionContext context) => SubsidyRules.AddPerEpoch(context, this);
}

/// <summary>Transfers FROST to the subsidy pool.</summary>
/// <param name="Amount">The amount in FROST.</param>
[Command(72)]
internal sealed partial record FundSubsidyPool(ulong Amount) : Command
{
    internal override void Execute(TransactionContext context) => SubsidyRules.Fund(context, this);
}

/// <summary>Pays the subsidies that are due from the subsidy pool.</summary>
[Command(73)]
internal sealed partial record ProcessSubsidies : Command
{
    internal override void Execute(TransactionContext context) => SubsidyRules.Process(context);
}

/// <summary>Sets the rates that the subsidy pool pays.</summary>
/// <param name="Capability">The administrator's capability, which the sender must own.</param>
/// <param name="Rates">The rates.</param>
[Command(74)]
internal sealed partial record SetSubsidyRates(ObjectArgument Capability, SubsidyRates Rates) : Command
{
    internal override void Execute(TransactionContext context) => SubsidyRules.SetRates(context, this);
}
