using Walrus.Hosting.Documents;

namespace Walrus.Hosting.Tests.Documents;

public sealed class OptionsPageTests
{
    [Fact]
    public void The_manual_has_the_page_that_the_server_prints() =>
        Assert.Equal(
            OptionsPage.Text, File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "server-options.md")),
            ignoreLineEndingDifferences: true);
}
