using System.Globalization;
using Walrus.Client.Text;
using Walrus.Support.Vectors;

namespace Walrus.Client.Tests.Text;

/// <summary>Checks the formatter and the parser of amounts against the vectors that the TypeScript client also follows.</summary>
public sealed class WalInputTests
{
    private static readonly Amounts Vectors = VectorFile.Load<Amounts>("amounts.json");

    [Fact]
    public void An_amount_is_printed_exactly() =>
        Assert.All(Vectors.Printed, static amount => Assert.Equal(amount.Text, HumanText.Wal(amount.Value)));

    [Fact]
    public void Printed_amounts_parse_exactly() =>
        Assert.All(Vectors.Printed.Concat(Vectors.Typed), static amount => Assert.Equal(amount.Value, Parse(amount.Text)));

    [Fact]
    public void Anything_else_is_no_amount() => Assert.All(Vectors.Refused, static text => Assert.Null(Parse(text)));

    [Fact]
    public void A_commands_argument_is_one_plain_word_with_the_same_value() => Assert.All(Vectors.Printed, static amount =>
    {
        Assert.Matches(@"^[\w.]+$", HumanText.WalArgument(amount.Value));
        Assert.Equal(amount.Value, Parse(HumanText.WalArgument(amount.Value)));
    });

    private static ulong? Parse(string text) => WalInput.TryParse(text, out ulong frost) ? frost : null;

    internal sealed record Amounts(Amount[] Printed, Amount[] Typed, string[] Refused);

    internal sealed record Amount(string Frost, string Text)
    {
        public ulong Value => ulong.Parse(Frost, CultureInfo.InvariantCulture);
    }
}
