using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Options;

namespace Walrus.Network.Tests.Hosting.Options;

public sealed class OptionTableTests
{
    [Fact]
    public void An_invalid_value_for_any_option_is_rejected_with_the_expected_values()
    {
        foreach (ServerOption option in
            ServerOption.All.Where(static option => option.Values is not ("text" or "a path" or "a comma-separated list")))
        {
            string invalid = option.Name == "disks" ? "," : "? ?";
            IConfiguration configuration = new ConfigurationBuilder().AddInMemoryCollection([new(option.Key, invalid)]).Build();
            string error = Assert.Throws<OptionException>(() => ServerOptions.From(configuration)).Message;
            Assert.StartsWith($"--{option.Name}", error, StringComparison.Ordinal);
            Assert.EndsWith($": expected {option.Values}.", error, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("spool-size", "64GiB")]
    [InlineData("upload-silence", "10m")]
    [InlineData("batch-wait", "20ms")]
    [InlineData("pending-retention", "0s")]
    [InlineData("roles", "all")]
    [InlineData("jwt-algorithm", "HS256")]
    [InlineData("burn-after-store", "false")]
    public void Help_shows_a_default_as_a_user_would_type_it(string name, string shown) =>
        Assert.Equal(shown, ServerOption.All.Single(option => option.Name == name).Default);
}
