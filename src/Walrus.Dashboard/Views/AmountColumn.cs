using Walrus.Client.Text;

namespace Walrus.Dashboard.Views;

/// <summary>A column of amounts with one unit: FROST if all amounts of the table are tiny, otherwise WAL.</summary>
/// <param name="name">The column's heading.</param>
/// <param name="frost">All amounts in the table, in FROST.</param>
internal sealed class AmountColumn(string name, IEnumerable<ulong> frost)
{
    private readonly bool _isTiny = frost.All(static amount => amount < HumanText.WalThreshold);

    /// <summary>The heading with its unit, such as "Storage (FROST)".</summary>
    public string Title => $"{name} ({(_isTiny ? "FROST" : "WAL")})";

    /// <summary>Formats an amount in the column's unit.</summary>
    public string Of(ulong amount) => _isTiny ? Words.Number((long)amount) : Words.WalNumber(amount);
}
