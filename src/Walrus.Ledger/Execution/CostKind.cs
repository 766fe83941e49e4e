namespace Walrus.Ledger.Execution;

/// <summary>The category under which a payment is reported in a transaction's effects (ledger format 2).</summary>
internal enum CostKind
{
    Storage,
    Write,
    Other,
}
