using Walrus.Cli.Output;

namespace Walrus.Cli.Tests.Output;

public sealed class HumanTextTests
{
    [Theory]
    [InlineData(0, "0 bytes")]
    [InlineData(1023, "1023 bytes")]
    [InlineData(1024, "1 KiB")]
    [InlineData(1_500_000, "1.43 MiB")]
    [InlineData(150L << 20, "150 MiB")]
    [InlineData(long.MaxValue, "8 EiB")]
    public void Sizes_are_formatted_with_a_unit(long bytes, string text) => Assert.Equal(text, HumanText.Size((ulong)bytes));

    [Theory]
    [InlineData(0, "0 s")]
    [InlineData(500, "500 ms")]
    [InlineData(90_000, "1 min 30 s")]
    [InlineData(14 * 86_400_000L, "14 d")]
    public void Durations_have_at_most_two_units(long milliseconds, string text) =>
        Assert.Equal(text, HumanText.Duration(TimeSpan.FromMilliseconds(milliseconds)));

    [Theory]
    [InlineData(2100, "2100 FROST")]
    [InlineData(100_000, "0.0001 WAL")]
    [InlineData(1_500_000_000, "1.5 WAL")]
    public void Small_amounts_are_shown_in_FROST(ulong frost, string text) => Assert.Equal(text, HumanText.Wal(frost));
}
