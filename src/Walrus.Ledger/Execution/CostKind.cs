namespace Walrus.Ledger.Execution;

/// <summary>The purpose of a payment, as effects report it (ledger format 2).</summary>
internal enum CostKind
{
    Storage,
    Write,
    Other,
}
