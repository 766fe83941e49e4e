using Walrus.Support.Servers;
using static Walrus.System.Tests.Cluster.Containers.DockerHost;

namespace Walrus.System.Tests.Cluster.Containers;

/// <summary>Runs both Compose files with the manual's commands.</summary>
[Collection(nameof(LabCollection))]
[Suite(Suite.Containers)]
[Needs(Tool.Containers, Tool.S3Clients)]
public sealed class ComposeTests(Lab lab) : IAsyncLifetime
{
    private const string OneServer = "docker compose -f deploy/compose.yaml", Exec = $"{OneServer} exec -T walrus";

    private readonly DockerHost _host = new(lab);

    public async ValueTask InitializeAsync() => await _host.StartAsync();

    public ValueTask DisposeAsync() => _host.DisposeAsync();

    [Fact]
    public async Task One_server_becomes_healthy_and_stops_in_time()
    {
        await _host.RunAsync($"mkdir deploy; cp {Repository.Root}/deploy/compose.yaml deploy\n{Manual("One server with Compose")}");
        await _host.StoreAsync(Exec);

        await _host.AssertHasPhotoAsync(Exec);
        await AssertStopsAsync(OneServer, containers: 1);
    }

    [Fact]
    public async Task The_objects_of_release_1_6_outlive_an_upgrade_with_its_own_file()
    {
        // The file names its image by this tag.
        const string Tag = "walrus-server:1.6.0";
        string released = await lab.LoadReleaseAsync(ReleasedServer.Release16);
        await _host.RunAsync($"""
            mkdir deploy; cp {ReleasedServer.SourceOf(ReleasedServer.Release16)}/deploy/compose.yaml deploy
            docker tag {released} {Tag}
            {Manual("One server with Compose")}
            """);
        await _host.StoreAsync(Exec);
        await _host.RunAsync($"docker tag walrus-server:latest {Tag}; {OneServer} up --wait");

        Assert.Equal(
            await _host.RunAsync("docker image inspect -f {{.Id}} walrus-server:latest"),
            await _host.RunAsync($"docker inspect -f {{{{.Image}}}} $({OneServer} ps -q walrus)"));
        Assert.Matches("(?m)data +/home/app/.local/share/walrus/server$", await _host.RunAsync($"{OneServer} logs"));
        await _host.AssertHasPhotoAsync(Exec);
    }

    [Fact]
    public async Task The_published_cluster_becomes_healthy_and_stops_in_time()
    {
        const string Compose = "docker compose -f aspire-output/docker-compose.yaml", Gateway = $"{Compose} exec -T gateway";
        string commands = Manual("Docker Compose", "S3 with Compose")
            .Replace("--project AppHost", $"--project {Repository.Root}/AppHost", StringComparison.Ordinal);

        Assert.Contains("newlyCreated", await _host.RunAsync(commands), StringComparison.Ordinal);

        await _host.StoreAsync(Gateway);
        await _host.AssertHasPhotoAsync(Gateway);
        await _host.RunAsync($"{Gateway} walrus status; {Gateway} walrus cluster nodes");
        await AssertStopsAsync(Compose, containers: 6);
    }

    /// <summary>Docker kills a container at the end of its grace period, so exit code 0 shows that it has stopped in time.</summary>
    private async Task AssertStopsAsync(string compose, int containers)
    {
        string states = await _host.RunAsync($$$"""
            docker inspect -f '{{.State.Health.Status}}' $({{{compose}}} ps -aq)
            {{{compose}}} stop
            docker wait $({{{compose}}} ps -aq)
            """);

        Assert.Equal([.. Enumerable.Repeat("healthy", containers), .. Enumerable.Repeat("0", containers)], states.Split('\n'));
    }
}
