namespace Walrus.Dashboard.Views;

/// <summary>A column of amounts with one unit: FROST if all amounts of the table are tiny, otherwise WAL.</summary>
/// <param name="name">Its heading.</param>
/// <param name="frost">All amounts of the table.</param>
public sealed class AmountColumn(string name, IEnumerable<ulong> frost)
{
    private readonly bool _isTiny = frost.All(static amount => amount < Words.SmallestWal);

    /// <summary>"Storage (FROST)".</summary>
    public string Title => $"{name} ({(_isTiny ? "FROST" : "WAL")})";

    /// <summary>One of them as a number.</summary>
    public string Of(ulong amount) => _isTiny ? Words.Number((long)amount) : Words.WalNumber(amount);
}
