using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Options;

namespace Walrus.Hosting.Tests;

public sealed class ServerOptionsTests
{
    private const string Member = "--Orleans:Clustering:ProviderType=AdoNet";

    [Fact]
    public void The_processes_of_a_cluster_need_a_journal_that_they_share()
    {
        Assert.Contains("--ledger-folder", Refuse(Member), StringComparison.Ordinal);
        Assert.Contains("--journal", Refuse(Member, "--Walrus:Journal=memory"), StringComparison.Ordinal);
        Assert.Equal(Path.GetFullPath("shared"), Read(Member, "--Walrus:LedgerFolder=shared").LedgerFolder);
    }

    [Fact]
    public void Only_a_local_journal_has_a_folder()
    {
        Assert.StartsWith("--ledger-folder", Refuse("--Walrus:LedgerFolder=shared", "--Walrus:Journal=memory"), StringComparison.Ordinal);
        Assert.Null(Read().LedgerFolder);
    }

    [Fact]
    public void Only_one_node_has_a_port_of_its_own()
    {
        Assert.StartsWith("--node-port", Refuse("--Walrus:NodePort=9185"), StringComparison.Ordinal);
        Assert.Equal(9185, Read("--Walrus:NodePort=9185", "--Walrus:NodeName=node-3").NodePort);
    }

    [Fact]
    public void The_dashboard_is_there_unless_other_roles_are_named()
    {
        Assert.True(Read().Roles.HasFlag(ServerRoles.Dashboard));
        ServerOptions named = Read("--Walrus:Roles=node,gateway");
        Assert.False(named.Roles.HasFlag(ServerRoles.Dashboard));
        Assert.True(named.Dev);
        Assert.Equal(ServerRoles.Gateway | ServerRoles.Dashboard, Read("--Walrus:Roles=gateway,dashboard").Roles);
    }

    [Fact]
    public void A_blocklist_is_read_before_the_start()
    {
        using TemporaryFolder folder = new();
        string file = folder.File("blocked.txt");
        Assert.StartsWith($"--blocklist {file}: ", Refuse($"--Walrus:Blocklist={file}"), StringComparison.Ordinal);
        File.WriteAllText(file, "nonsense\n");
        Assert.Contains("line 1", Refuse($"--Walrus:Blocklist={file}"), StringComparison.Ordinal);
        File.WriteAllText(file, $"{new string('A', 43)}\n");
        Assert.Equal(file, Read($"--Walrus:Blocklist={file}").Reading.Blocklist);
    }

    [Theory]
    [InlineData("--Walrus:JwtDecodeSecret=key")]
    [InlineData("--Walrus:JwtExpiringSec=60")]
    [InlineData("--Walrus:JwtVerifyUpload=true")]
    public void Each_of_three_options_lets_only_some_store(string setting)
    {
        Assert.NotNull(Read(setting).Tokens);
        Assert.Null(Read("--Walrus:JwtExpiringSec=0", "--Walrus:JwtAlgorithm=HS512").Tokens);
    }

    [Fact]
    public void Uploads_without_a_registration_are_kept_when_the_operator_wants_it_and_for_a_day_at_most()
    {
        Assert.Equal(TimeSpan.Zero, Read().PendingRetention);
        Assert.Equal(TimeSpan.FromMinutes(5), Read("--Walrus:PendingRetention=5m").PendingRetention);
        Assert.StartsWith("--pending-retention: 24h at most", Refuse("--Walrus:PendingRetention=25h"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("JwtDecodeSecrt", "JwtDecodeSecret")]
    [InlineData("JWT_DECODE_SECRET", "JwtDecodeSecret")]
    [InlineData("gatewayprt", "GatewayPort")]
    [InlineData("Blocklist:File", "Blocklist")]
    public void A_misspelt_option_is_refused_with_the_nearest_and_without_its_value(string misspelt, string nearest)
    {
        string refusal = Refuse($"--Walrus:{misspelt}=hidden");
        Assert.StartsWith($"Walrus:{misspelt}: ", refusal, StringComparison.Ordinal);
        Assert.Contains($"Walrus__{nearest} ", refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_option_is_known_in_any_case_and_so_is_what_AppHost_hands_on()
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
    public void An_empty_value_opens_nothing(string key, string option)
    {
        Assert.StartsWith($"{option}: the value is empty", Refuse($"--Walrus:{key}="), StringComparison.Ordinal);
        Assert.Null(Read("--Walrus:MaxBodySize=").MaxBodySize);
    }

    private static string Refuse(params string[] settings) => Assert.Throws<OptionException>(() => Read(settings)).Message;

    private static ServerOptions Read(params string[] settings) =>
        ServerOptions.From(new ConfigurationBuilder().AddCommandLine(settings).Build());
}
