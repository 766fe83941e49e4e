using Walrus.Dashboard.Views;

namespace Walrus.Network.Tests.Dashboard.Views;

public sealed class WordsTests
{
    [Theory]
    [InlineData(0UL, "0 B")]
    [InlineData(1023UL, "1,023 B")]
    [InlineData(1536UL, "1.5 KiB")]
    [InlineData(1UL << 50, "1 PiB")]
    [InlineData(ulong.MaxValue, "16 EiB")]
    public void Sizes_use_the_largest_fitting_unit(ulong bytes, string text) => Assert.Equal(text, Words.Bytes(bytes));

    [Theory]
    [InlineData(0UL, "0 WAL")]
    [InlineData(1UL, "1 FROST")]
    [InlineData(9_999_999UL, "9,999,999 FROST")]
    [InlineData(10_000_000UL, "0.01 WAL")]
    [InlineData(99_960_000_000UL, "99.96 WAL")]
    [InlineData(150_750_000_000UL, "150.75 WAL")]
    [InlineData(5_000_000_000_000_000_000UL, "5,000,000,000 WAL")]
    public void Amounts_are_exact_and_have_the_commands_unit(ulong frost, string text) => Assert.Equal(text, Words.Wal(frost));

    [Theory]
    [InlineData(-5, "0 s")]
    [InlineData(59, "59 s")]
    [InlineData(61, "1 min 1 s")]
    [InlineData(7500, "2 h 5 min")]
    [InlineData(100_000, "1 d 3 h")]
    public void Durations_have_at_most_two_units(int seconds, string text) => Assert.Equal(text, Words.Span(TimeSpan.FromSeconds(seconds)));

    [Theory]
    [InlineData(0.84, "0.8 ms")]
    [InlineData(12.3, "12.3 ms")]
    [InlineData(999, "999 ms")]
    [InlineData(1250, "1.25 s")]
    public void Short_durations_use_milliseconds(double milliseconds, string text) =>
        Assert.Equal(text, Words.Moment(TimeSpan.FromMilliseconds(milliseconds)));

    [Fact]
    public void Long_lists_end_with_the_number_of_omitted_items()
    {
        Assert.Equal("a, b and c", Words.List(["a", "b", "c"]));
        Assert.Equal("a, b and 2 more", Words.List(["a", "b", "c", "d"]));
    }

    [Fact]
    public void Names_are_sorted_in_natural_order() =>
        Assert.Equal(["node-2", "Node-10", "other"], new[] { "other", "Node-10", "node-2" }.Order(NaturalOrder.Comparer));
}
