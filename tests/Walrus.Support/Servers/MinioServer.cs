using System.Diagnostics;

namespace Walrus.Support.Servers;

/// <summary>A private MinIO on loopback. Neither it nor its client looks for updates.</summary>
internal sealed class MinioServer(TemporaryFolder folder, Process process, int port) : IAsyncDisposable
{
    public const string Region = "eu-test-1";

    public static readonly (string Id, string Secret) Root = ("test-root", "test-root-secret");

    public Uri Url { get; } = new($"http://127.0.0.1:{port}");

    public static async Task<MinioServer> StartAsync()
    {
        Needs.Check(Tool.Minio);
        (TemporaryFolder folder, int port) = (TemporaryFolder.InMemory(), FreePorts.Take());
        string[] arguments =
        [
            $"MINIO_ROOT_USER={Root.Id}", $"MINIO_ROOT_PASSWORD={Root.Secret}", $"MINIO_SITE_REGION={Region}", "MINIO_UPDATE=off",
            "MINIO_BROWSER=off", "MINIO_CI_CD=on", Find("minio"), "server", folder.Of("data"), "--address", $"127.0.0.1:{port}",
            "--certs-dir", folder.Of("certificates"),
        ];
        return new MinioServer(folder, await ServerProcess.StartAsync("env", arguments, listens: "API: "), port);
    }

    /// <summary>Runs <c>mc</c>, which knows this server as <c>test</c>.</summary>
    public Task<string> RunClientAsync(params string[] arguments) => ServerProcess.RunAsync(
        "env",
        [
            $"MC_HOST_test=http://{Root.Id}:{Root.Secret}@{Url.Authority}", "MC_UPDATE=off", Find("mc"), "--config-dir", folder.Of("mc"),
            .. arguments,
        ]);

    public async Task<(string Id, string Secret)> CreateKeyAsync(string policy)
    {
        const string Id = "test-key", Secret = "test-key-secret";
        string file = folder.Of("policy.json");
        await File.WriteAllTextAsync(file, policy);
        await RunClientAsync(
            "admin", "user", "svcacct", "add", "--access-key", Id, "--secret-key", Secret, "--policy", file, "test", Root.Id);
        return (Id, Secret);
    }

    public async ValueTask DisposeAsync()
    {
        await ServerProcess.KillAsync(process);
        folder.Dispose();
    }

    private static string Find(string program) =>
        ServerProcess.Find(program, "MinIO", [Path.Combine(Repository.Root, "artifacts", "minio", "bin")]);
}
