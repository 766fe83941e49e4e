using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Pages;
using static Walrus.System.Tests.Cluster.Containers.DockerHost;

namespace Walrus.System.Tests.Cluster.Containers;

/// <summary>Runs the image with <c>docker run</c>.</summary>
[Collection(nameof(LabCollection))]
[Suite(Suite.Containers)]
[Needs(Tool.Containers, Tool.S3Clients)]
public sealed class DockerTests(Lab lab) : IAsyncLifetime
{
    private const string Exec = "docker exec walrus", Log = "docker logs walrus 2>&1", Ports = "-p 127.0.0.1:31417:31417";

    private readonly DockerHost _host = new(lab);

    private static string Start => $"{Manual("One server with Docker")}await_ready walrus\n";

    public async ValueTask InitializeAsync() => await _host.StartAsync();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task The_image_has_one_platform_precompiled_programs_and_its_own_label()
    {
        string label = await _host.RunAsync(
            """docker inspect -f '{{index .Config.Labels "org.opencontainers.image.description"}}' walrus-server""");
        string libraries = await _host.RunAsync("docker run --rm --entrypoint find walrus-server /app -name '*rocksdb*'");

        // RTR is the signature of the header of precompiled code.
        string[] compiled = (await _host.RunAsync(@"docker run --rm --entrypoint grep walrus-server -rlaP 'RTR\x00' /app")).Split('\n');

        Assert.StartsWith("The Walrus.Cloud storage server", label, StringComparison.Ordinal);
        Assert.Matches(@"^/app/runtimes/linux-\w+/native/librocksdb\.so$", libraries);
        Assert.All(["walrus", "Walrus.Hosting", "Orleans.Runtime"], name => Assert.Contains($"/app/{name}.dll", compiled));
        Assert.Equal("/home/app", await _host.RunAsync("docker run --rm --entrypoint printenv walrus-server HOME"));
    }

    [Fact]
    public async Task A_server_on_a_new_volume_answers_at_the_printed_addresses_and_its_objects_outlive_the_container()
    {
        await _host.RunAsync(Start + Manual("Use the server"));
        await _host.StoreAsync(Exec);

        string log = await _host.RunAsync(Log);
        Assert.Matches(@"(?m)^s3 +http://127\.0\.0\.1:31417$", log);
        Assert.Matches(@"(?m)^sign-in +http://127\.0\.0\.1:31416/sign-in#", log);
        Assert.Matches("(?m)^root key +`walrus s3 env` prints it$", log);
        Assert.Matches("(?m)^data +/data/server$", log);
        Assert.Matches("(?m)^ports .* --s3-url and --dashboard-url$", log);
        Assert.DoesNotContain("volume is mounted", log, StringComparison.Ordinal);
        Assert.Contains("Sign in", await _host.RunAsync("curl -fsSL http://127.0.0.1:31416/sign-in"), StringComparison.Ordinal);
        Assert.Contains("--s3-url", await _host.RunAsync($"{Exec} walrus s3 env 2>&1 >/dev/null"), StringComparison.Ordinal);
        await _host.RunAsync($"{Exec} walrus backup /tmp/walrus.backup");

        await _host.RunAsync($"docker rm -f walrus\n{Start}");
        await _host.AssertHasPhotoAsync(Exec);
        Assert.Equal("0", await _host.RunAsync("docker stop walrus >/dev/null; docker wait walrus"));
    }

    [Fact]
    public async Task Another_user_serves_their_own_folder_on_another_port_with_a_read_only_root()
    {
        await _host.RunAsync("""
            inside install -d -o 1000 -g 1000 -m 700 $LAB/machine/own
            docker run -d --name walrus --user 1000 --read-only -v $LAB/machine/own:/data -p 127.0.0.1:9000:31417 \
              walrus-server serve /data --s3-url http://127.0.0.1:9000
            await_ready walrus
            docker exec walrus walrus s3 bucket create photos
            """);
        await _host.StoreAsync(Exec);

        await _host.AssertHasPhotoAsync(Exec);
        Assert.Matches(@"(?m)^s3 +http://127\.0\.0\.1:9000$", await _host.RunAsync(Log));
        Assert.Equal("", await _host.RunAsync($"{Exec} walrus s3 env 2>&1 >/dev/null"));
        await _host.RunAsync($"{Exec} walrus verify ledger http://127.0.0.1:31415");
    }

    [Fact]
    public async Task The_command_reaches_a_server_with_the_variables_of_the_chart_a_certificate_and_a_public_name()
    {
        await _host.RunAsync("""
            docker run --rm -v walrus:/data --entrypoint openssl walrus-server \
              req -x509 -newkey rsa:2048 -nodes -subj /CN=s3.example.com -keyout /data/tls.key -out /data/tls.crt
            docker run -d --name walrus --read-only --tmpfs /tmp -v walrus:/data -e Walrus__Data=/data -e Walrus__Bind=0.0.0.0 \
              -e Walrus__TlsCert=/data/tls.crt -e Walrus__TlsKey=/data/tls.key -e Walrus__S3Url=https://s3.example.com \
              walrus-server --dev false --nodes 4 --shards 10
            await_ready walrus
            """);

        Assert.Contains("'https://s3.example.com'", await _host.RunAsync($"{Exec} walrus s3 env"), StringComparison.Ordinal);
        await _host.RunAsync($"{Exec} walrus status; {Exec} walrus info; {Exec} walrus s3 bucket list");
    }

    [Theory]
    [InlineData("", "serve /data", "1654", "1654:1654")]
    [InlineData("", "--data /data", "1654", "1654:1654")]
    [InlineData("--user 1000:1001", "serve /data", "1000", "1000:1001")]
    public async Task A_folder_of_root_is_refused_with_the_user_and_the_chown_command(
        string options, string command, string user, string owner)
    {
        await _host.RunAsync("inside mkdir -p $LAB/machine/of-root");

        string message = await _host.RefuseAsync($"{options} -v $LAB/machine/of-root:/data walrus-server {command}");

        Assert.StartsWith($"The server runs as user {user}, who may not write to /data.", message, StringComparison.Ordinal);
        Assert.Contains($"`chown -R {owner} FOLDER`", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Several_disks_need_a_place_for_the_data_folder()
    {
        string message = await _host.RefuseAsync("-v one:/one -v two:/two walrus-server serve /one /two");

        Assert.Contains("name it with --data", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("serve /data", "/home/app/.local/share/walrus/server and /data")]
    [InlineData("--nodes 4 --shards 10", "/app/data")]
    public async Task Without_a_volume_the_server_refuses_to_start_and_its_advice_works(string command, string folders)
    {
        string message = await _host.RefuseAsync($"walrus-server {command}");

        Assert.StartsWith($"No persistent volume is mounted for {folders}, so", message, StringComparison.Ordinal);
        await _host.RunAsync("docker run -d --name walrus walrus-server --data memory --nodes 4 --shards 10; await_ready walrus");
    }

    [Fact]
    public async Task An_anonymous_home_gets_no_keys_and_a_new_disk_gets_no_second_server()
    {
        await _host.RunAsync("docker run -d --name walrus -v /home/app -v walrus:/data walrus-server serve /data; await_ready walrus");
        Assert.Matches("(?m)^data +/data/server$", await _host.RunAsync($"{Log}; docker rm -fv walrus"));

        string message = await _host.RefuseAsync("-v walrus:/data -v new:/new walrus-server serve /new");

        Assert.Contains("add `--data /data/server`", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1654")]
    [InlineData("0")]
    public async Task A_data_folder_in_the_layer_of_release_1_5_is_missed_until_the_manual_has_copied_it(string user)
    {
        string released = await lab.LoadReleaseAsync(ReleasedServer.Release15);
        await _host.RunAsync($"""
            docker run --rm --user 0 -v walrus:/data --entrypoint chown {released} {user}:{user} /data
            docker run -d --name walrus --user {user} -v walrus:/data {Ports} {released} serve /data
            await_ready walrus
            {Exec} walrus s3 bucket create photos
            """);
        await _host.StoreAsync(Exec);

        string refusal = await _host.RefuseAsync($"--user {user} -v walrus:/data walrus-server serve /data");
        Assert.Contains("docker cp", refusal, StringComparison.Ordinal);
        string start = Start.Replace("--name walrus", $"--name walrus --user {user}", StringComparison.Ordinal);
        string rescue = ManualPage.Commands("run/upgrade.md", "Upgrade a container of release 1.5");
        await _host.RunAsync($"{rescue}docker rm walrus-1.5\n{start}");

        await _host.AssertHasPhotoAsync(Exec);
    }
}
