using System.Collections.Immutable;
using Walrus.Ledger.Execution;
using Walrus.Ledger.Subsidies;
using Walrus.Ledger.Transactions;

namespace Walrus.Ledger.Commands;

/// <summary>Adds FROST in equal parts to the buckets of the next epochs, the remainder to the first.</summary>
/// <param name="Amount">FROST.</param>
/// <param name="Epochs">Number of epochs, the current one included.</param>
[Command(70)]
public sealed partial record AddSubsidy(ulong Amount, uint Epochs) : Command
{
    internal override void Execute(TransactionContext context) => SubsidyRules.Add(context, this);
}

/// <summary>Adds FROST to the buckets of the next epochs.</summary>
/// <param name="Amounts">FROST for each, from the current epoch on.</param>
[Command(71)]
public sealed partial record AddPerEpochSubsidies(ImmutableArray<ulong> Amounts) : Command
{
    internal override void Execute(TransactionContext context) => SubsidyRules.AddPerEpoch(context, this);
}

/// <summary>Gives FROST to the subsidy pool.</summary>
/// <param name="Amount">FROST.</param>
[Command(72)]
public sealed partial record FundSubsidyPool(ulong Amount) : Command
{
    internal override void Execute(TransactionContext context) => SubsidyRules.Fund(context, this);
}

/// <summary>Pays what the subsidy pool owes by now.</summary>
[Command(73)]
public sealed partial record ProcessSubsidies : Command
{
    internal override void Execute(TransactionContext context) => SubsidyRules.Process(context);
}

/// <summary>Sets what the subsidy pool pays.</summary>
/// <param name="Capability">That of the administrator; the sender owns it.</param>
/// <param name="Rates">The rates.</param>
[Command(74)]
public sealed partial record SetSubsidyRates(ObjectArgument Capability, SubsidyRates Rates) : Command
{
    internal override void Execute(TransactionContext context) => SubsidyRules.SetRates(context, this);
}
