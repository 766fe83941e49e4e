using System.Text.Json;
using System.Text.RegularExpressions;
using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Pages;
using static Walrus.System.Tests.Cluster.Deployments.DeploymentHosts;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>Runs each code block of <c>docs/run/cluster.md</c> on the hosts that the page specifies.</summary>
[Needs(Tool.Hosts, Tool.Postgres, Tool.S3Clients)]
public sealed partial class HostsPageTests : IAsyncLifetime
{
    private const string Gateway1 = "gateway-1.example.com", Gateway2 = "gateway-2.example.com";
    private const string NodeSection = "Start the storage nodes", GatewaySection = "Start the gateways";
    private const string TokenSection = "Store a blob with a token";

    private readonly Dictionary<string, string> _page =
        ManualPage.Read("run/cluster.md").ToDictionary(section => section.Heading, section => section.Commands);
    private DeploymentHosts _hosts = null!;
    private TestHost _workstation = null!;

    public async ValueTask InitializeAsync()
    {
        _hosts = await CreateAsync("db.example.com");
        _workstation = await _hosts.Network.AddHostAsync("workstation");
        await _hosts.IssueCertificateAsync(Gateway1, Gateway2);
    }

    public ValueTask DisposeAsync() => _hosts.DisposeAsync();

    [Fact]
    public async Task Four_nodes_and_two_gateways_serve_S3_over_TLS_and_survive_the_documented_failures()
    {
        await RunAsync(_workstation, _page["Create the secret"]);
        List<HostService> nodes = [];
        for (int i = 0; i < 4; i++)
            nodes.Add(await SetUpAsync($"storage-{i}", NodeSection));
        HostService[] gateways = [await SetUpAsync(Gateway1, GatewaySection), await SetUpAsync(Gateway2, GatewaySection)];
        string founded = await RunAsync(_workstation, _page["Found the cluster"]);
        Assert.All(nodes, node => Assert.Contains($"https://{node.Host.Address}:9185", founded, StringComparison.Ordinal));
        await WaitUntilReadyAsync([.. nodes, .. gateways]);
        await RunAsync(gateways[0].Host, _page["Use S3"]);
        await AssertSafeDefaultsAsync(gateways[0].Host);
        Assert.All([.. nodes, .. gateways], (HostService service) => Assert.Empty(service.Exits));
        Assert.Empty(Directory.GetFiles(_hosts.Network.Folder, "*.key", SearchOption.AllDirectories));

        await LoseDiskAsync(nodes[0]);
        await nodes[1].StopAsync();
        await nodes[1].Host.ChangeAddressAsync();
        nodes[1].Start();
        await WaitUntilReadyAsync(nodes[1]);
        // A write needs three of the four nodes, so stopping this one proves that the two restarted nodes work.
        await nodes[2].StopAsync();
        await RunAsync(gateways[0].Host, _page["Use S3"]);
        await AssertLaterHostsAsync();
    }

    private async Task AssertSafeDefaultsAsync(TestHost gateway)
    {
        string curl = $"curl -s --noproxy '*' --cacert {_hosts.Certificate} -o /dev/null";
        string statuses = await RunAsync(_workstation, $$"""
            {{curl}} -w '%{http_code} ' -X PUT -d blob https://{{Gateway1}}:31415/v1/blobs
            {{curl}} -w '%{http_code} %{redirect_url}' -H 'Accept: text/html' https://{{Gateway2}}:31416/
            """);
        Assert.Matches("^40[01] 302 .*(login|sign-in)", statuses);

        await RunAsync(_workstation, $"export CURL_CA_BUNDLE={_hosts.Certificate}\n{_page[TokenSection]}");
        string status = await RunAsync(
            gateway, $"SSL_CERT_FILE={_hosts.Certificate} /opt/walrus/walrus s3 status --data /var/lib/walrus --json");
        Assert.Equal("balanced", JsonElement.Parse(status).GetProperty("defaultEncoding").GetString());
    }

    private static async Task LoseDiskAsync(HostService node)
    {
        string data = Path.Combine(node.Host.Folder, "var/lib/walrus"), name = File.ReadAllText(Path.Combine(data, "node-name")).Trim();
        await node.StopAsync();
        Directory.Delete(data, recursive: true);
        node.Start();
        await node.WaitForLineAsync(
            line => line.StartsWith($"The data folder is empty, but {name} ran at this address", StringComparison.Ordinal));
        await node.StopAsync();
        node.Environment["Walrus__NodeName"] = name;
        node.Start();
        await WaitUntilReadyAsync(node);
    }

    private async Task AssertLaterHostsAsync()
    {
        HostService later = await SetUpAsync("storage-4", NodeSection);
        await WaitUntilReadyAsync(later);
        string listed = await RunAsync(_workstation, "set -a; . ./cluster.env; /opt/walrus/walrus cluster nodes");
        Assert.Matches($@"node-4 +https://{later.Host.Address}:9185 .* announced", listed);
        await RunAsync(_workstation, $"""
            set -a; . ./cluster.env; SSL_CERT_FILE={_hosts.Certificate}
            /opt/walrus/walrus node add node-4 --url https://{Gateway1}:31415
            """);

        HostService onDatabase = StartServer(
            _hosts.Database.Host,
            ["--roles", "node", "--data", "node"],
            new Dictionary<string, string>(later.Environment)
            {
                ["ConnectionStrings__walrusdb"] = "Host=127.0.0.1;Port=5432;Username=walrus;Database=walrus",
            });
        await onDatabase.WaitForLineAsync(static line => line.Contains("cannot reach this process at 127.0.0.1", StringComparison.Ordinal));

        await RunAsync(_workstation, _page["Create the secret"]);
        HostService stranger = await SetUpAsync("stranger", NodeSection);
        await stranger.WaitForLineAsync(static line => line.StartsWith("Wrong secret", StringComparison.Ordinal));
    }

    /// <summary>Runs a section of the page on a new host, checks that it needs few commands and settings, and starts its unit.</summary>
    private async Task<HostService> SetUpAsync(string name, string section)
    {
        TestHost host = await _hosts.Network.AddHostAsync(name);
        await host.RunAsync($"cp {_workstation.Folder}/*.env {_hosts.Certificate} {_hosts.PrivateKey} .");
        string[] enabled = (await RunAsync(host, _page[section])).Trim().Split(' ');
        Assert.Equal(["enable", "--now"], enabled[..^1]);
        ILookup<string, string> unit = File.ReadLines(Path.Combine(Repository.Root, "deploy", Path.GetFileName(enabled[^1])))
            .Select(static line => line.Split('=', 2))
            .ToLookup(static pair => pair[0], pair => Localize(host, pair[^1]));
        Dictionary<string, string> settings = ReadVariables(unit["EnvironmentFile"].Single());

        Assert.InRange(settings.Count, 1, section == NodeSection ? 3 : 9);
        string[] commands = HereDocument().Replace(_page[section], "\n").Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.InRange(commands.Count(static command => !command.Contains("privkey.pem", StringComparison.Ordinal)), 1, 3);
        return StartServer(host, unit["ExecStart"].Single().Split(' ')[1..], settings);
    }

    // The hosts share this machine's users and have no systemd, so useradd and systemctl are stubbed.
    private Task<string> RunAsync(TestHost host, string commands) => host.RunAsync(
        $$"""
        useradd() { :; }
        systemctl() { echo "$@"; }
        {{Localize(host, commands)}}
        """,
        _hosts.AwsEnvironment);

    private static string Localize(TestHost host, string text) => text
        .Replace("/opt/walrus/walrus ", $"dotnet {Path.Combine(AppContext.BaseDirectory, "walrus.dll")} ", StringComparison.Ordinal)
        .Replace("/etc/walrus", $"{host.Folder}/etc/walrus", StringComparison.Ordinal)
        .Replace("/var/lib/walrus", $"{host.Folder}/var/lib/walrus", StringComparison.Ordinal)
        .Replace("-o walrus ", "", StringComparison.Ordinal)
        .Replace("CHANGE-ME", HostDatabase.Password, StringComparison.Ordinal);

    [GeneratedRegex(@"\n(Walrus__.*\n)+END\n")]
    private static partial Regex HereDocument();
}
