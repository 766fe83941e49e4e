using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Hosts;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>A network of empty hosts and a PostgreSQL server, on which a test runs a deployment.</summary>
internal sealed class DeploymentHosts(HostNetwork network, HostDatabase database) : IAsyncDisposable
{
    public HostNetwork Network => network;

    public HostDatabase Database => database;

    /// <summary>The path of the self-signed certificate that <see cref="IssueCertificateAsync"/> writes.</summary>
    public string Certificate => Path.Combine(network.Folder, "fullchain.pem");

    public string PrivateKey => Path.Combine(network.Folder, "privkey.pem");

    /// <summary>Environment variables that make the AWS CLI trust the certificate and skip other credential sources.</summary>
    public Dictionary<string, string> AwsEnvironment => new()
    {
        ["AWS_CA_BUNDLE"] = Certificate,
        ["AWS_EC2_METADATA_DISABLED"] = "true",
        ["HOME"] = network.Folder,
    };

    public static async Task<DeploymentHosts> CreateAsync(string databaseHost)
    {
        HostNetwork network = await HostNetwork.CreateAsync();
        try
        {
            return new DeploymentHosts(network, await HostDatabase.StartAsync(await network.AddHostAsync(databaseHost)));
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    public static Task WaitUntilReadyAsync(params IEnumerable<HostService> services) =>
        Task.WhenAll(services.Select(static service => service.WaitForLineAsync(static line => line == "ready")));

    public static HostService StartServer(TestHost host, IEnumerable<string> arguments, IReadOnlyDictionary<string, string> environment) =>
        host.Start([.. HostCluster.Server, .. arguments], new Dictionary<string, string>(environment)
        {
            // Temporary file names contain the process id, which is not unique across hosts.
            ["TMPDIR"] = host.Folder,
        });

    /// <summary>Reads lines of <c>NAME=value</c> as systemd does.</summary>
    public static Dictionary<string, string> ReadVariables(string file) =>
        File.ReadLines(file)
            .Select(static line => line.Split('=', 2))
            .ToDictionary(static pair => pair[0], static pair => pair[1].Trim('"'));

    public Task IssueCertificateAsync(params string[] names) => database.Host.RunAsync($"""
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj /CN=gateways \
            -addext subjectAltName={string.Join(',', names.Select(static name => $"DNS:{name}"))} -out {Certificate} -keyout {PrivateKey}
        """);

    public ValueTask DisposeAsync() => network.DisposeAsync();
}
