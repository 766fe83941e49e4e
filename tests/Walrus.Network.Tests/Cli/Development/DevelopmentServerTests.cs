using Walrus.Cli;
using Walrus.Cli.Development;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Development;

public sealed class DevelopmentServerTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_server_is_found_next_to_the_CLI_or_in_the_same_build_output()
    {
        string command = _folder.Of("src/Walrus.Cli/bin/Release"), built = _folder.Of("src/Walrus.Server/bin/Release");
        Directory.CreateDirectory(command);
        Directory.CreateDirectory(built);
        CommandFailedException missing = Assert.Throws<CommandFailedException>(() => DevelopmentServer.Find(command + "/"));
        Assert.Contains("dotnet build -c Release src/Walrus.Server", missing.Next, StringComparison.Ordinal);
        File.WriteAllText(Path.Combine(built, "Walrus.Server.dll"), "");
        Assert.Equal(Path.Combine(built, "Walrus.Server.dll"), DevelopmentServer.Find(command + "/"));
        File.WriteAllText(Path.Combine(command, "Walrus.Server.dll"), "");
        Assert.Equal(Path.Combine(command, "Walrus.Server.dll"), DevelopmentServer.Find(command));
    }

    [Theory]
    [InlineData(false, @"export WALRUS_WALLET='{0}it'\''s ’.key'", "eval \"$(walrus s3 env --url http://127.0.0.1:1)\"")]
    [InlineData(true, "$env:WALRUS_WALLET = '{0}it''s ’’.key'", "--url http://127.0.0.1:1 --shell powershell | Invoke-Expression")]
    public void The_next_steps_use_the_syntax_and_quoting_of_the_shell(bool forPowerShell, string wallet, string s3)
    {
        string folder = _folder.Path + Path.DirectorySeparatorChar;
        ServerBanner banner = new();
        banner.Read("publisher, aggregator http://127.0.0.1:1");
        banner.Read("s3 http://127.0.0.1:2");
        banner.Read($"development account 0x1, key in {folder}it's ’.key");
        using StringWriter output = new();
        UpCommand.WriteNext(output, banner, forPowerShell);
        Assert.Contains(wallet.Replace("{0}", folder, StringComparison.Ordinal), output.ToString(), StringComparison.Ordinal);
        Assert.Contains(s3, output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_missing_server_executable_is_named_in_the_error() =>
        CliRun.Of("up", "--server", _folder.Of("none")).AssertFails(1, $"There is no file '{_folder.Of("none")}'.");
}
