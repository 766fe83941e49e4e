using System.Globalization;
using Npgsql;
using Walrus.Support.Servers;
using Walrus.System.Tests.Cluster.Pages;

namespace Walrus.System.Tests.Cluster;

/// <summary>Checks that the commands on a page of the manual work as written when they are pasted into one shell in order.</summary>
[Needs(Tool.Postgres, Tool.Shell)]
public sealed class ManualTests(PostgresServer postgres) : IDisposable
{
    private const string Healthy = "curl -fsS --retry 90 --retry-delay 1 --retry-connrefused http://127.0.0.1:31415/health\n";

    private readonly TemporaryFolder _folder = new();

    [Fact]
    [Needs(Tool.S3Clients)]
    public async Task The_commands_in_the_readme_tour_and_S3_pages_work()
    {
        Dictionary<string, string> places = new()
        {
            ["dotnet run --project src/Walrus.Server"] = "serve",
            ["dotnet run --project src/Walrus.Cli --"] = $"dotnet {BesideTests("walrus.dll")}",
            // Other tests cover these commands.
            ["dotnet run --project AppHost"] = "true",
            ["dotnet test"] = "true",
        };
        PageShell shell = await OpenAsync(ServerPorts.Find(), places);
        // Copy the parts of the repository that the page uses. The page runs the server in a separate terminal, so it runs in the
        // background here.
        shell.Paste($"cd {_folder.Path}\ncp -r {Repository.Root}/docs .\ncp docs/images/dashboard-overview-light.png picture.jpg\n");
        shell.Paste($"mkdir samples\ncp -r {Repository.Root}/samples/Welcome samples\n");
        shell.Paste($"serve() {{ dotnet {BesideTests("Walrus.Server.dll")} & {Healthy}}}\n");
        shell.Paste($"walrus() {{ dotnet {BesideTests("walrus.dll")} \"$@\"; }}\n");
        string[] pages = ["../README.md", "start/tour.md", "use/s3.md"];
        foreach (PageSection section in pages.SelectMany(ManualPage.Read))
            shell.Paste(section.Commands);
        shell.Paste($"/usr/bin/python3 - <<'END'\n{Repository.Read("docs/use/s3.md").Split("```python\n")[1].Split("```")[0]}END\n");
        shell.Paste("stop\n");
        await shell.RunAsync();
    }

    [Fact]
    [Suite(Suite.Publishing)]
    public Task The_commands_in_the_publishing_page_work() => RunBesideServerAsync("use/publishing.md");

    [Fact]
    [Suite(Suite.Publishing)]
    [Needs(Tool.S3Clients)]
    public Task The_commands_in_the_page_on_builds_and_datasets_work() => RunBesideServerAsync("use/builds.md");

    [Fact]
    [Suite(Suite.Backups)]
    [Needs(Tool.Azurite)]
    public async Task The_commands_in_the_single_server_and_backup_pages_work()
    {
        await using AzuriteServer azurite = new();
        ServerPorts ports = ServerPorts.Find();
        PageShell shell = await OpenAsync(ports, new() { ["UseDevelopmentStorage=true"] = await azurite.GetConnectionStringAsync() });
        shell.Paste(ManualPage.Commands("reference/server.md", "Install", "PostgreSQL", "Azure"));
        shell.Paste($"systemctl() {{ if [ $1 = stop ]; then kill %1; wait; else Walrus.Server --dev false --data data &\n{Healthy}fi }}\n");
        shell.Paste("systemctl stop walrus\nsystemctl start walrus\n");
        shell.Paste(ManualPage.Commands("run/backup.md", "Archives without the files"));
        // The restore discards blobs that were stored after the backup.
        shell.Paste("echo later > later.txt; curl -fsS -T later.txt http://127.0.0.1:31415/v1/blobs\n");
        shell.Paste(ManualPage.Commands("run/backup.md", "Restore an archive"));
        shell.Paste(ManualPage.Commands("reference/server.md", "Administration"));
        shell.Paste("curl -fsS http://127.0.0.1:31415/v1/blobs/$(walrus blob-id hello.txt --n-shards 301)\nstop\n");
        await shell.RunAsync();
    }

    [Fact]
    [Suite(Suite.Deployments)]
    public async Task The_commands_in_the_key_files_page_work()
    {
        Dictionary<string, string> places = [];
        int first = FreePorts.Take(12);
        foreach ((int index, string port) in new[] { "21000", "21001", "21002", "21003", "22000", "22001", "9296", "", "", "", "9300" }
            .Index().Where(static port => port.Item.Length > 0))
            places[port] = Text(first + index);
        PageShell shell = await OpenAsync(ServerPorts.Find(), places);
        shell.Paste(ManualPage.Commands("reference/server.md", "Install"));
        shell.Paste(ManualPage.Commands("reference/key-files.md", "Founding", "Processes", "A node of another cluster"));
        await shell.RunAsync();
    }

    public void Dispose() => _folder.Dispose();

    private async Task RunBesideServerAsync(string page)
    {
        PageShell shell = await OpenAsync(ServerPorts.Find(), []);
        shell.Paste($"cd {_folder.Path}\nexport XDG_DATA_HOME=$PWD\ndotnet {BesideTests("Walrus.Server.dll")} &\n{Healthy}");
        shell.Paste($"walrus() {{ dotnet {BesideTests("walrus.dll")} \"$@\"; }}\n");
        foreach (PageSection section in ManualPage.Read(page))
            shell.Paste(section.Commands);
        shell.Paste("stop\n");
        await shell.RunAsync();
    }

    /// <summary>Creates a shell whose servers use the test's database, ports and folders.</summary>
    private async Task<PageShell> OpenAsync(ServerPorts ports, Dictionary<string, string> places)
    {
        int database = new NpgsqlConnectionStringBuilder(await postgres.GetConnectionStringAsync()).Port;
        places["5432"] = Text(database);
        places["31415"] = Text(ports.Gateway);
        places["/opt/walrus"] = Path.Combine(_folder.Path, "programs");
        places["/var/lib/walrus"] = Path.Combine(_folder.Path, "work");
        return new PageShell(places, new Dictionary<string, string>
        {
            ["Walrus__GatewayPort"] = Text(ports.Gateway),
            ["Walrus__DashboardPort"] = Text(FreePorts.Take()),
            ["Walrus__S3Port"] = Text(FreePorts.Take()),
            ["AWS_EC2_METADATA_DISABLED"] = "true",
            // Debian's rclone fails if this is set, even without TLS.
            ["AWS_CA_BUNDLE"] = "",
            ["RESTIC_CACHE_DIR"] = Path.Combine(_folder.Path, "restic"),
            ["Walrus__NodeBasePort"] = Text(ports.NodeBase),
            ["WALRUS_URL"] = $"http://127.0.0.1:{ports.Gateway}",
        });
    }

    private static string BesideTests(string program) => Path.Combine(AppContext.BaseDirectory, program);

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
