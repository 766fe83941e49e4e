using Walrus.Support.Hosts;
using Walrus.System.Tests.Cluster.Pages;

namespace Walrus.System.Tests.Cluster.Containers;

/// <summary>One test's use of the lab's Docker engine. Its scripts run in a folder of their own, which has a file named photo.</summary>
internal sealed class DockerHost(Lab lab) : IAsyncDisposable
{
    /// <summary>
    /// Debian's AWS CLI is too old to read the endpoint from its variable. <c>await_ready CONTAINER</c> waits for the end of a server's
    /// banner, or fails with its log.
    /// </summary>
    private const string Functions = """
        aws() { /usr/bin/aws --endpoint-url "${AWS_ENDPOINT_URL:?}" "$@"; }
        await_ready() {
          until grep -qx ready <<<"$(docker logs "$1" 2>&1)"; do
            [ "$(docker inspect -f '{{.State.Running}}' "$1")" = true ] || { docker logs "$1" >&2; return 1; }
            sleep 0.2
          done
        }
        """;

    private readonly string _folder = Path.Combine(lab.Folder, $"docker-{Path.GetRandomFileName()}");

    /// <summary>Returns the commands of sections of the manual's page.</summary>
    public static string Manual(params string[] headings) => ManualPage.Commands("run/containers.md", headings);

    public async Task StartAsync()
    {
        await lab.LoadImageAsync();
        await lab.RunAsync($"mkdir {_folder}; head -c 300000 /dev/urandom >{_folder}/photo");
    }

    public Task<string> RunAsync(string script) => lab.RunAsync(InFolder(script));

    /// <summary>Runs a container that must refuse to start, and returns its message.</summary>
    public async Task<string> RefuseAsync(string arguments)
    {
        ShellResult result = await lab.TryRunAsync(InFolder($"timeout 120 docker run --rm {arguments}"));
        Assert.True(result.ExitCode == 2, $"Exit code {result.ExitCode}: {result.Output}{result.Errors}");
        return result.Errors.TrimEnd();
    }

    /// <summary>Stores the photo in an existing bucket, with the key that a command such as <c>docker exec NAME</c> prints.</summary>
    public Task StoreAsync(string exec) => RunAsync($"eval \"$({exec} walrus s3 env)\"; aws s3 cp photo s3://photos/");

    public Task AssertHasPhotoAsync(string exec) =>
        RunAsync($"eval \"$({exec} walrus s3 env)\"; aws s3 cp s3://photos/photo - | cmp - photo");

    public async ValueTask DisposeAsync() => await lab.RunAsync("""
        docker ps -aq | xargs -r docker rm -f
        docker volume ls -q | xargs -r docker volume rm
        docker network prune -f
        """);

    private string InFolder(string script) => $"{Functions}\ncd {_folder}\n{script}";
}
