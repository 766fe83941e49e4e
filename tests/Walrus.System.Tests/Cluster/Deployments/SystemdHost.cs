using Walrus.Support.Hosts;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>
/// A host that runs a real systemd. It is a user's manager that runs as root, in a new cgroup and in the host's namespaces. It builds a
/// service's sandbox like the system's manager, and knows only the units in <see cref="Units"/>.
/// </summary>
internal sealed class SystemdHost(HostNetwork network, TestHost host, string cgroup) : IAsyncDisposable
{
    public const string Units = "/run/units", Programs = "/run/walrus";

    private static readonly Dictionary<string, string> Variables = new()
    {
        ["XDG_RUNTIME_DIR"] = "/run/user/0",
        ["SYSTEMD_UNIT_PATH"] = Units,
        ["SYSTEMD_GENERATOR_PATH"] = "/run/empty",
        ["SYSTEMD_ENVIRONMENT_GENERATOR_PATH"] = "/run/empty",
        ["HOME"] = "/run/empty",
        ["TMPDIR"] = "/tmp",
    };

    public static async Task<SystemdHost> BootAsync()
    {
        string tree = File.ReadLines("/proc/self/mounts").Select(static line => line.Split(' ')).First(static at => at[2] == "cgroup2")[1];
        string own = File.ReadLines("/proc/self/cgroup").Single(static line => line.StartsWith("0::", StringComparison.Ordinal))[3..];
        HostNetwork network = await HostNetwork.CreateAsync();
        TestHost host = await network.AddHostAsync("server");
        SystemdHost systemd = new(network, host, Directory.CreateDirectory($"{tree}{own}/walrus-test-{Guid.NewGuid():N}").FullName);
        try
        {
            await systemd.StartAsync();
            return systemd;
        }
        catch
        {
            await systemd.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs a script in which <c>systemctl</c> reaches this manager, and <c>walrus</c> is the command.</summary>
    public Task<string> RunAsync(string script) => host.RunAsync(
        $$"""
        systemctl() { command systemctl --user "$@"; }
        walrus() { dotnet {{Programs}}/walrus.dll "$@"; }
        {{script}}
        """,
        Variables);

    public async ValueTask DisposeAsync()
    {
        await network.DisposeAsync();
        await Until("the cgroup is empty", () => File.ReadAllText($"{cgroup}/cgroup.events").Contains("populated 0"));
        foreach (string group in Directory.GetDirectories(cgroup, "*", SearchOption.AllDirectories).Append(cgroup).OrderDescending())
            Directory.Delete(group);
    }

    private async Task StartAsync()
    {
        await RunAsync($$"""
            for folder in /run /mnt /var/lib; do mount -t tmpfs -o mode=755 tmpfs $folder; done
            mkdir -p /run/systemd/system /run/user/0 /run/empty {{Units}} {{Programs}}
            mount --bind '{{AppContext.BaseDirectory}}' {{Programs}}
            mount --make-rshared /
            for target in default basic shutdown; do printf '[Unit]\nDefaultDependencies=no\n' > {{Units}}/$target.target; done
            """);
        const string Manager = "mount -t cgroup2 none /sys/fs/cgroup && exec /lib/systemd/systemd --user --log-target=console";
        host.Start(["sh", "-c", $"echo 0 > '{cgroup}/cgroup.procs' && exec unshare --cgroup sh -c '{Manager}'"], Variables);
        await Until("systemd has started", async () => await RunAsync("systemctl is-active default.target || true") == "active\n");

        // The system's manager lets the user of any service report that it is ready.
        await RunAsync("chmod 755 /run/user/0 /run/user/0/systemd; chmod 777 /run/user/0/systemd/notify");
    }
}
