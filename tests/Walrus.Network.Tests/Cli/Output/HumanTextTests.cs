using Walrus.Client.Text;
using Walrus.Dashboard.Views;

namespace Walrus.Network.Tests.Cli.Output;

public sealed class HumanTextTests
{
    [Theory]
    [InlineData(0, "0 bytes")]
    [InlineData(1023, "1,023 bytes")]
    [InlineData(1024, "1 KiB")]
    [InlineData(1_500_000, "1.43 MiB")]
    [InlineData(150L << 20, "150 MiB")]
    [InlineData(long.MaxValue, "8 EiB")]
    public void Sizes_are_formatted_with_a_unit(long bytes, string text) => Assert.Equal(text, HumanText.Size(bytes));

    [Theory]
    [InlineData(0, "0 s")]
    [InlineData(500, "500 ms")]
    [InlineData(90_000, "1 min 30 s")]
    [InlineData(3_605_000, "1 h 5 s")]
    [InlineData(14 * 86_400_000L, "14 d")]
    public void Durations_have_at_most_two_units(long milliseconds, string text) =>
        Assert.Equal(text, HumanText.Duration(TimeSpan.FromMilliseconds(milliseconds)));

    [Theory]
    [InlineData(2100, "2,100 FROST")]
    [InlineData(ulong.MaxValue, "18,446,744,073.709551615 WAL")]
    [InlineData(1_500_000_000, "1.5 WAL")]
    public void Small_amounts_are_shown_in_FROST(ulong frost, string text) => Assert.Equal(text, HumanText.Wal(frost));

    [Theory]
    [InlineData(9_999_999, "9,999,999", "FROST")]
    [InlineData(10_000_000, "0.01", "WAL")]
    public void Commands_estimates_and_tables_change_to_WAL_at_the_same_amount(ulong frost, string number, string unit)
    {
        AmountColumn column = new("Price", [frost]);
        Assert.Equal($"{number} {unit}", HumanText.Wal(frost));
        Assert.Equal($"{number} {unit}", HumanText.RoundWal(frost));
        Assert.Equal((number, $"Price ({unit})"), (column.Of(frost), column.Title));
    }
}
