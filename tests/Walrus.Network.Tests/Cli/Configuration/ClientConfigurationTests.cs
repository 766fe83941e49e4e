using Walrus.Cli;
using Walrus.Cli.Configuration;

namespace Walrus.Network.Tests.Cli.Configuration;

public sealed class ClientConfigurationTests : IDisposable
{
    private const string OneBlock = """
        system_object: 0x2134d52768ea07e8c43570ef975eb3e4c27a39fa6396bef985b5abc58d03ddd2
        exchange_objects: []
        wallet_config: keys/alice.key
        rpc_urls:
          - http://first.test:31415
          - http://second.test
        communication_config:
          request_rate_config: { max_node_connections: 10 }
        """;

    private const string Several = """
        contexts:
          production:
            wallet_config:
              # path: ~/.sui/sui_config/client.yaml
              active_env: production
            rpc_urls: [https://production.test]
          staging:
            wallet_config: { path: ~/staging.key, active_env: staging }
            rpc_urls: [http://staging.test]
        default_context: staging
        """;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_key_file_path_is_relative_to_the_configuration_file()
    {
        ClientConfiguration read = ClientConfiguration.Read(Write(OneBlock), context: null);
        Assert.Equal((new Uri("http://first.test:31415"), _folder.Of("keys/alice.key")), (read.Gateway!, read.KeyFile));
    }

    [Fact]
    public void The_named_context_is_used_or_else_the_default_context()
    {
        string file = Write(Several);
        string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        Assert.Equal(
            new ClientConfiguration(new Uri("http://staging.test"), Path.Join(home, "staging.key")),
            ClientConfiguration.Read(file, context: null));
        Assert.Equal(new ClientConfiguration(new Uri("https://production.test"), null), ClientConfiguration.Read(file, "production"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("# nothing\n")]
    [InlineData("wallet_config:\nrpc_urls: []")]
    [InlineData("wallet_config: ~\nrpc_urls: null")]
    public void Missing_or_empty_settings_are_read_as_null(string text) =>
        Assert.Equal(new ClientConfiguration(null, null), ClientConfiguration.Read(Write(text), context: null));

    [Theory]
    [InlineData(Several, "moon", "has no context 'moon'", "Choose one with --context: production, staging.")]
    [InlineData(OneBlock, "moon", "has no contexts", "Leave out --context.")]
    [InlineData("contexts: { a: {}, b: {} }", null, "names no default_context", "--context: a, b.")]
    [InlineData("contexts: [a]", null, "expected fields with names for contexts (line 1)", "Correct the file")]
    [InlineData("- a", null, "expected fields with names for the file", "Correct the file")]
    [InlineData("rpc_urls: http://one.test", null, "expected a list for rpc_urls", "Correct the file")]
    [InlineData("rpc_urls: [[]]", null, "expected a text for rpc_urls", "Correct the file")]
    [InlineData(
        "x: 1\nrpc_urls: [ftp://one.test]", null,
        "invalid value 'ftp://one.test' for rpc_urls: expected a URL that begins with http:// or https:// (line 2)", "Correct the file")]
    [InlineData("wallet_config: [a]", null, "expected a text for wallet_config", "Correct the file")]
    [InlineData("a: b: c", null, "is not a client configuration", "Correct the file")]
    [InlineData("a: 1\na: 2", null, "is not a client configuration", "Correct the file")]
    public void An_invalid_configuration_produces_a_helpful_error(string text, string? context, string reason, string next)
    {
        string file = Write(text);
        CommandFailedException failed = Assert.Throws<CommandFailedException>(() => ClientConfiguration.Read(file, context));
        Assert.StartsWith($"'{file}' ", failed.Message, StringComparison.Ordinal);
        Assert.Contains(reason, failed.Message, StringComparison.Ordinal);
        Assert.Contains(next, failed.Next, StringComparison.Ordinal);
    }

    private string Write(string text) => _folder.Write("client_config.yaml", System.Text.Encoding.UTF8.GetBytes(text));
}
