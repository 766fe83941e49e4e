using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Options;

namespace Walrus.Network.Tests.Hosting.Options;

public sealed class ServerOptionsTests
{
    private const string Member = "--Orleans:Clustering:ProviderType=AdoNet";

    [Fact]
    public void A_cluster_requires_a_shared_journal()
    {
        Assert.Contains("--ledger-folder", Refuse(Member), StringComparison.Ordinal);
        Assert.Contains("--journal", Refuse(Member, "--Walrus:Journal=memory"), StringComparison.Ordinal);
        Assert.Equal(Path.GetFullPath("shared"), Read(Member, "--Walrus:LedgerFolder=shared").LedgerFolder);
    }

    [Fact]
    public void The_ledger_folder_option_requires_a_local_journal()
    {
        Assert.StartsWith("--ledger-folder", Refuse("--Walrus:LedgerFolder=shared", "--Walrus:Journal=memory"), StringComparison.Ordinal);
        Assert.Null(Read().LedgerFolder);
    }

    [Fact]
    public void The_event_log_is_limited_without_an_option() => Assert.Equal(1L << 30, Read().EventLogSize);

    [Fact]
    public void The_node_port_option_requires_a_single_node()
    {
        Assert.StartsWith("--node-port", Refuse("--Walrus:NodePort=9185"), StringComparison.Ordinal);
        Assert.Equal(9185, Read("--Walrus:NodePort=9185", "--Walrus:NodeName=node-3").NodePort);
    }

    [Fact]
    public void The_dashboard_is_enabled_unless_the_roles_option_omits_it()
    {
        Assert.True(Read().Roles.HasFlag(ServerRoles.Dashboard));
        ServerOptions named = Read("--Walrus:Roles=node,gateway");
        Assert.False(named.Roles.HasFlag(ServerRoles.Dashboard));
        Assert.True(named.Dev);
        Assert.Equal(ServerRoles.Gateway | ServerRoles.Dashboard, Read("--Walrus:Roles=gateway,dashboard").Roles);
    }

    [Fact]
    public void The_blocklist_file_is_validated_before_startup()
    {
        using TemporaryFolder folder = new();
        string file = folder.Of("blocked.txt");
        Assert.StartsWith($"--blocklist {file}: ", Refuse($"--Walrus:Blocklist={file}"), StringComparison.Ordinal);
        File.WriteAllText(file, "nonsense\n");
        Assert.Contains("line 1", Refuse($"--Walrus:Blocklist={file}"), StringComparison.Ordinal);
        File.WriteAllText(file, $"{new string('A', 43)}\n");
        Assert.Equal(file, Read($"--Walrus:Blocklist={file}").GatewaySettings.Reading.Blocklist);
    }

    [Theory]
    [InlineData("--Walrus:JwtDecodeSecret=key")]
    [InlineData("--Walrus:JwtExpiringSec=60")]
    [InlineData("--Walrus:JwtVerifyUpload=true")]
    public void Each_of_three_JWT_options_enables_token_checks_for_uploads(string setting)
    {
        Assert.NotNull(Read(setting).GatewaySettings.Tokens);
        Assert.Null(Read("--Walrus:JwtExpiringSec=0", "--Walrus:JwtAlgorithm=HS512").GatewaySettings.Tokens);
    }

    [Fact]
    public void Pending_upload_retention_is_off_by_default_and_limited_to_one_day()
    {
        Assert.Equal(TimeSpan.Zero, Read().NodeSettings.Pending.Retention);
        Assert.Equal(TimeSpan.FromMinutes(5), Read("--Walrus:PendingRetention=5m").NodeSettings.Pending.Retention);
        Assert.StartsWith("--pending-retention: 24h at most", Refuse("--Walrus:PendingRetention=25h"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("JwtDecodeSecrt", "JwtDecodeSecret")]
    [InlineData("JWT_DECODE_SECRET", "JwtDecodeSecret")]
    [InlineData("gatewayprt", "GatewayPort")]
    [InlineData("Blocklist:File", "Blocklist")]
    public void A_misspelled_option_is_rejected_with_a_suggestion_and_without_revealing_its_value(string misspelt, string nearest)
    {
        string refusal = Refuse($"--Walrus:{misspelt}=hidden");
        Assert.StartsWith($"Walrus:{misspelt}: ", refusal, StringComparison.Ordinal);
        Assert.Contains($"Walrus__{nearest} ", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void All_options_and_AppHost_settings_are_recognized_case_insensitively()
    {
        IEnumerable<string> keys = ServerOption.All.Select(static option => option.Key).Concat(["Walrus:Topology", "Walrus:Image"]);
        foreach (string key in keys.SelectMany(static key => new[] { key, key.ToUpperInvariant() }))
            UnknownOptions.Refuse(
                new ConfigurationBuilder().AddInMemoryCollection([new(key, "x"), new("Walrus", "a folder, perhaps")]).Build());
    }

    [Theory]
    [InlineData("JwtDecodeSecret", "--jwt-decode-secret")]
    [InlineData("JwtVerifyUpload", "--jwt-verify-upload")]
    [InlineData("Blocklist", "--blocklist")]
    [InlineData("Dev", "--dev")]
    [InlineData("NotifyUrl", "--notify-url")]
    public void An_empty_value_for_a_security_option_is_rejected(string key, string option)
    {
        Assert.StartsWith($"{option}: the value is empty", Refuse($"--Walrus:{key}="), StringComparison.Ordinal);
        Assert.Null(Read("--Walrus:MaxBodySize=").GatewaySettings.MaxBodySize);
    }

    [Theory]
    [InlineData("hooks.example/swordfish")]
    [InlineData("ftp://hooks.example/swordfish")]
    [InlineData("https://swordfish@hooks.example/")]
    public void An_invalid_URL_for_messages_is_rejected_without_being_shown(string url) =>
        Assert.Equal("--notify-url: expected an http or https URL without a user name.", Refuse($"--Walrus:NotifyUrl={url}"));

    private static string Refuse(params string[] settings) => Assert.Throws<OptionException>(() => Read(settings)).Message;

    private static ServerOptions Read(params string[] settings) =>
        ServerOptions.From(new ConfigurationBuilder().AddCommandLine(settings).Build());
}
