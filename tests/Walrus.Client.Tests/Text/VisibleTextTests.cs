using Walrus.Client.Text;

namespace Walrus.Client.Tests.Text;

public sealed class VisibleTextTests
{
    [Theory]
    [InlineData("red\u001b[31m\n", @"red\u001b[31m\n")]
    [InlineData("photo\u202egpj.exe", @"photo\u202egpj.exe")]
    [InlineData("one\u2028two", @"one\u2028two")]
    [InlineData("漢字 \U0001F469\u200D\U0001F467 می\u200Cخواهم", "漢字 \U0001F469\u200D\U0001F467 می\u200Cخواهم")]
    public void Unsafe_characters_are_escaped(string text, string visible) => Assert.Equal(visible, text.Visible());
}
