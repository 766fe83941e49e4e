using System.Globalization;
using System.Text.Json;
using Amazon.Runtime;
using Amazon.S3;
using Walrus.Client.Json;
using Walrus.System.Tests.Cluster.Pages;

namespace Walrus.System.Tests.Cluster.Containers;

/// <summary>The lab's Kubernetes, and the release <c>walrus</c> in its namespace <c>walrus</c>.</summary>
public sealed class LabKubernetes(Lab lab) : IAsyncLifetime
{
    public async ValueTask InitializeAsync() => await lab.RunAsync("[ -e $KUBECONFIG ] || inside $LAB/scripts/kubernetes.sh");

    // The daemons end with the lab.
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    /// <summary>Returns the commands of some sections of the manual, with the lab's registry and a single database.</summary>
    public static string Commands(string page, params string[] headings) => ManualPage.Commands(page, headings)
        .Replace("registry.example.com", Lab.Registry, StringComparison.Ordinal)
        .Replace("database.cloudNativePG", "database.acceptSingle", StringComparison.Ordinal)
        .Replace("Database=cloudnativepg", "Database=single", StringComparison.Ordinal);

    /// <summary>Runs kubectl in the namespace.</summary>
    public Task<string> KubectlAsync(string arguments) => lab.RunAsync($"kubectl -n walrus {arguments}");

    /// <summary>Returns a JSON path of every pod that matches, as lines of the form <c>name value</c>.</summary>
    public async Task<string[]> ListPodsAsync(string path, string selector = "app.kubernetes.io/component!=test") =>
        (await KubectlAsync($$"""get pods -l '{{selector}}' -o jsonpath='{range .items[*]}{.metadata.name} {{{path}}}{"\n"}{end}'"""))
        .Split('\n');

    public async Task AssertNoContainerHasRestartedAsync() => Assert.All(
        await ListPodsAsync(".status.containerStatuses[0].restartCount"),
        static pod => Assert.EndsWith(" 0", pod, StringComparison.Ordinal));

    /// <summary>Waits until all nodes and gateways are up to date and ready.</summary>
    public async Task WaitForPodsAsync()
    {
        await KubectlAsync("rollout status statefulset/walrus-gateway --timeout=10m");
        await KubectlAsync("rollout status statefulset/walrus-node --timeout=10m");
    }

    /// <summary>Waits until the network's status satisfies a condition, and returns that status.</summary>
    internal async Task<NetworkStatusBody> WaitForStatusAsync(string reason, Func<NetworkStatusBody, bool> holds)
    {
        using HttpClient http = new(lab.CreateHandler());
        Uri url = new($"http://{await KubectlAsync("get service walrus-gateway -o jsonpath={.spec.clusterIP}")}:31415/v1/network/status");
        string json = "";
        await Until(reason, async () => holds(Read(json = await http.GetStringAsync(url))), () => json, TimeSpan.FromMinutes(10));
        return Read(json);

        static NetworkStatusBody Read(string json) => ApiJson.Read<NetworkStatusBody>(JsonElement.Parse(json));
    }

    /// <summary>Creates a client with the root key and the SDK's default retries and timeouts.</summary>
    /// <param name="address">The address of a pod, or null for that of the Service.</param>
    public async Task<AmazonS3Client> ConnectAsync(string? address = null)
    {
        address ??= await KubectlAsync("get service walrus-s3 -o jsonpath={.spec.clusterIP}");
        string[] key = (await KubectlAsync("exec walrus-gateway-0 -- grep _KEY /data/s3.env")).Split('\n', '=');
        return new AmazonS3Client(key[1], key[3], new AmazonS3Config
        {
            ServiceURL = $"http://{address}:31417",
            AuthenticationRegion = "us-east-1",
            ForcePathStyle = true,
            HttpClientFactory = new LabClients(lab),
        });
    }

    /// <summary>Adds the pods' states and logs to the test's output if it has failed, and deletes the namespace.</summary>
    public async Task RemoveReleaseAsync()
    {
        if (TestContext.Current.TestState?.Result is not TestResult.Passed)
        {
            TestContext.Current.TestOutputHelper!.WriteLine((await lab.TryRunAsync("""
                kubectl -n walrus get pods,events -o wide
                kubectl -n walrus logs -l app.kubernetes.io/name=walrus --prefix --timestamps --tail=200 --ignore-errors
                """)).Output);
        }

        await lab.RunAsync("kubectl delete namespace walrus --ignore-not-found --timeout=5m");
    }

    private sealed class LabClients(Lab lab) : HttpClientFactory
    {
        private readonly string _name = Guid.NewGuid().ToString("N", CultureInfo.InvariantCulture);

        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(lab.CreateHandler());

        // The SDK then keeps the client and its connections, as it does without a factory.
        public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => true;

        public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;

        public override string GetConfigUniqueString(IClientConfig clientConfig) => _name;
    }
}
