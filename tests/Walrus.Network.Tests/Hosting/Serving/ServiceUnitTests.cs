using System.Net.Sockets;
using System.Text;
using Walrus.Hosting.Options;
using Walrus.Hosting.Serving;

namespace Walrus.Network.Tests.Hosting.Serving;

[LinuxOnly]
public sealed class ServiceUnitTests : IDisposable
{
    private readonly ServeSite _site = new();

    public void Dispose() => _site.Dispose();

    [Fact]
    public void The_command_escapes_what_systemd_would_interpret()
    {
        string disk = Directory.CreateDirectory(_site.Root.Of(@"a ""b"", 5% $c\d")).FullName;
        string[] lines = Format(_site.Request([disk], "s3-port", "443") with { SelfSigned = "s3.example.com" });

        string quoted = $@"""{_site.Root.Path}/a \""b\"", 5%% $$c\\d""";
        string options = $"--data {_site.Folder.Root} --hide-link --s3-port 443 --self-signed s3.example.com";
        Assert.Contains($"ExecStart=\"/opt/my walrus/Walrus.Server\" serve {quoted} {options}", lines);
        Assert.Contains("AmbientCapabilities=CAP_NET_BIND_SERVICE", lines);
        Assert.Contains("User=storage", lines);
    }

    [Fact]
    public void The_unit_allows_20_seconds_more_than_the_drain()
    {
        string[] disks = _site.Disks("a");
        Assert.Subset(
            Format(_site.Request(disks)).ToHashSet(), new HashSet<string> { "Environment=Walrus__Drain=90s", "TimeoutStopSec=110" });

        string[] lines = Format(_site.Request(disks, "drain", "10m"));
        Assert.Contains("TimeoutStopSec=620", lines);
        Assert.EndsWith(" --drain 10m", Assert.Single(lines, static line => line.Contains("--drain")), StringComparison.Ordinal);
        Assert.DoesNotContain("Environment=Walrus__Drain=90s", lines);
    }

    [Fact]
    public void The_sandbox_names_no_disk_and_leaves_the_folders_of_the_server_writable()
    {
        string[] lines = Format(_site.Request(_site.Disks("a"), "s3-request-log", "/run/user/1000/requests.log"));

        Assert.DoesNotContain(lines, static line => line.Split('=')[0] is "ReadWritePaths" or "StateDirectory" or "ProtectHome");
        Assert.Subset(lines.ToHashSet(), new HashSet<string> { "ProtectSystem=full", "ExecReload=kill -HUP $MAINPID" });
    }

    [Fact]
    public void The_unit_waits_for_the_mount_that_a_linked_data_folder_leads_to()
    {
        ServeRequest request = _site.Request(_site.Disks("a"));
        Assert.Contains($"RequiresMountsFor={_site.Folder.Root}", Format(request));

        string target = Directory.CreateDirectory(_site.Root.Of("ssd/walrus data")).FullName;
        Directory.CreateSymbolicLink(_site.Folder.Root, "ssd/walrus data");

        Assert.Contains($"RequiresMountsFor={_site.Folder.Root} \"{target}\"", Format(request));
    }

    [Theory]
    [InlineData("dashboard-token", "hunter2hunter2hunter2", "Walrus__DashboardToken")]
    [InlineData("notify-url", "https://hooks.example/swordfish", "Walrus__NotifyUrl")]
    [InlineData("take-over", "true", "Walrus__TakeOver")]
    public void A_secret_or_a_flag_for_one_start_stays_out_of_the_unit(string name, string value, string variable)
    {
        ServeRequest request = _site.Request(_site.Disks("a"), name, value);
        string refusal = Assert.Throws<OptionException>(() => Format(request)).Message;
        Assert.Contains(variable, refusal, StringComparison.Ordinal);
        Assert.DoesNotContain(value, refusal, StringComparison.Ordinal);

        _site.Start(request);
        Assert.DoesNotContain(Format(_site.Request([])), line => line.Contains(name, StringComparison.Ordinal));
    }

    [Fact]
    public void The_server_tells_systemd_that_it_is_ready()
    {
        using Socket manager = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified) { ReceiveTimeout = 60_000 };
        manager.Bind(new UnixDomainSocketEndPoint(_site.Root.Of("notify")));

        ServiceUnit.ReportReady(_site.Root.Of("notify"));
        byte[] message = new byte[64];
        Assert.Equal("READY=1", Encoding.ASCII.GetString(message, 0, manager.Receive(message)));
    }

    private string[] Format(ServeRequest request) =>
        new ServiceUnit(request, _site.Plan(request), "storage").Format(["/opt/my walrus/Walrus.Server"]).Split('\n');
}
