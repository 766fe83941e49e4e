using Walrus.Client.Text;

namespace Walrus.Client.Tests.Text;

public sealed class QuantityTests
{
    [Theory]
    [InlineData("1.5 GB", 1_500_000_000L)]
    [InlineData("0.5kib", 512L)]
    [InlineData("10 B", 10L)]
    [InlineData("10", null)]
    [InlineData("", null)]
    [InlineData("1,5 GB", null)]
    [InlineData("-1 GB", null)]
    [InlineData("1 PB", null)]
    [InlineData("99999999 TiB", null)]
    public void A_size_with_a_unit_may_have_a_fraction(string text, long? expected) =>
        Assert.Equal(expected, Quantity.TryParseSizeWithUnit(text, out long bytes) ? bytes : null);
}
