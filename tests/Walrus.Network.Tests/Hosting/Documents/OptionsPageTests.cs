using Walrus.Hosting.Documents;

namespace Walrus.Network.Tests.Hosting.Documents;

public sealed class OptionsPageTests
{
    [Fact]
    public void The_options_page_in_the_manual_matches_the_generated_page() =>
        Assert.Equal(
            OptionsPage.Text, File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "server-options.md")),
            ignoreLineEndingDifferences: true);
}
