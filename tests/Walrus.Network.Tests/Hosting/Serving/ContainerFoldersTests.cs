using Walrus.Client.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Serving;
using Walrus.Storage.Devices;

namespace Walrus.Network.Tests.Hosting.Serving;

/// <summary>Tests where a server in the image keeps its data folder. The suite of containers does the same with real mounts.</summary>
[LinuxOnly]
public sealed class ContainerFoldersTests : IDisposable
{
    private readonly ServeSite _site = new();
    private readonly List<Mount> _mounts = [new("/", "layer", "layer")];

    public ContainerFoldersTests() => _site.Container = new ContainerFolders(
        Home, folder => _mounts.Last(mount => mount.Contains(folder)),
        () => ImageContainer.ListDataFolders([.. _mounts.Select(static mount => $"1 0 8:1 / {mount.Point} rw - ext4 a rw")]));

    private ServedFolder Home => new(_site.Root.Of("home/server"));

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData("a", "a", "a/server", false)]
    [InlineData("a", "a/objects", "a/objects/server", false)]
    [InlineData("a home", "a", "home/server", false)]
    [InlineData("a b home", "a b", "home/server", false)]
    [InlineData("home", "a", "home/server", true)]
    [InlineData("other", "a", "home/server", true)]
    public void A_new_server_keeps_its_data_folder_on_a_volume_or_is_refused(string volumes, string disks, string folder, bool isRefused)
    {
        MountAll(volumes);

        ServerOptions options = _site.Plan(Request(disks));

        Assert.Equal(_site.Root.Of(folder), options.DataFolder);
        Assert.Equal(options.Disks is [var only] ? only : null, options.Served!.NewFolder);
        Assert.Equal(isRefused, Record.Exception(() => _site.Container!.RequireVolumes(options)) is OptionException);
    }

    [Fact]
    public void A_plain_server_without_a_volume_is_told_to_mount_one_or_to_keep_nothing()
    {
        ServerOptions options = _site.Plan(Request("a")) with { Served = null, Disks = null, DataFolder = _site.Root.Of("data") };

        Assert.Matches("`-v .*`--data memory`", Assert.Throws<OptionException>(() => _site.Container!.RequireVolumes(options)).Message);
        _site.Container!.RequireVolumes(options with { DataFolder = null });
    }

    [Theory]
    [InlineData("/", "tmpfs", "a/server")]
    [InlineData("/var/lib/docker/volumes/0f1e2d3c4b5a69780f1e2d3c4b5a69780f1e2d3c4b5a69780f1e2d3c4b5a6978/_data", "ext4", "a/server")]
    [InlineData("/var/lib/kubelet/pods/1/volumes/kubernetes.io~empty-dir/home", "ext4", "a/server")]
    [InlineData("/var/lib/docker/volumes/walrus/_data", "ext4", "home/server")]
    public void A_home_that_ends_with_the_container_gets_no_data_folder(string source, string type, string folder)
    {
        MountAll("a");
        _mounts.Add(Mount.Parse($"1 0 8:1 {source} {_site.Root.Of("home")} rw - {type} device rw"));

        Assert.Equal(_site.Root.Of(folder), _site.Plan(Request("a")).DataFolder);
    }

    [Fact]
    public void A_new_disk_beside_a_server_founds_no_second_one()
    {
        MountAll("a b");
        _site.Start(Request("a"));

        _site.AssertRefuses(Request("b"), $"To give it these disks, add `--data {_site.Root.Of("a/server")}`.");
    }

    [Theory]
    [InlineData("a", false)]
    [InlineData("a b", true)]
    [InlineData("b", true)]
    public void A_data_folder_on_a_disk_that_may_go_is_warned_of(string disks, bool warns)
    {
        MountAll("a b");
        ServerOptions options = _site.Start(Request("a")) with { Disks = _site.Disks(disks) };
        Directory.CreateDirectory(_site.Root.Of("a/slivers/node-0"));

        string warning = _site.Container!.DescribeRisk(options) ?? "";

        Assert.Equal(warns, warning.Contains($"keep {_site.Root.Of("a")} mounted", StringComparison.Ordinal));
    }

    [Fact]
    public void Several_disks_need_the_option_unless_one_of_them_has_the_data_folder()
    {
        MountAll("a b");
        _site.AssertRefuses(Request("a b"), "name it with --data");

        _site.Start(Request("b"));

        Assert.Equal(_site.Root.Of("b/server"), _site.Plan(Request("a b")).DataFolder);
    }

    [Fact]
    public void A_server_in_the_layer_stays_there_and_warns()
    {
        _site.Start(Request("a"));
        MountAll("a");

        ServerOptions options = _site.Plan(Request("a"));

        Assert.Equal(Home.Root, options.DataFolder);
        _site.Container!.RequireVolumes(options);
        Assert.Contains($"volume is mounted for {Home.Root}, so", _site.Container.DescribeRisk(options), StringComparison.Ordinal);
    }

    [Fact]
    public void A_disk_whose_data_folder_is_in_another_container_gets_no_new_server()
    {
        MountAll("a");
        Directory.CreateDirectory(_site.Root.Of("a/slivers/node-0"));

        _site.AssertRefuses(Request("a"), "do not remove that one. Copy the folder out with `docker cp`");
        Assert.False(Path.Exists(_site.Root.Of("a/server")));
    }

    [Fact]
    public void A_relative_data_folder_founds_no_server_beside_one_that_was_started_in_the_root()
    {
        (string programs, string data) = (_site.Root.Of("app") + "/", _site.Root.Of("app/data"));
        ContainerFolders.RequireUnambiguous(data, programs, _site.Root.Path);
        Directory.CreateDirectory(_site.Root.Of("data/keys"));

        OptionException refusal =
            Assert.Throws<OptionException>(() => ContainerFolders.RequireUnambiguous(data, programs, _site.Root.Path));

        Assert.EndsWith($"--data {_site.Root.Of("data")}.", refusal.Message, StringComparison.Ordinal);
        Directory.CreateDirectory(data);
        ContainerFolders.RequireUnambiguous(data, programs, _site.Root.Path);
    }

    [Fact]
    public void Commands_look_for_the_data_folder_on_each_volume()
    {
        string volume = _site.Root.Of("my volume"), disk = Directory.CreateDirectory(Path.Combine(volume, "objects")).FullName;
        string[] points = ["/", "/proc", "/dev/shm", volume.Replace(" ", @"\040", StringComparison.Ordinal), _site.Root.Of("file")];

        IEnumerable<string> folders =
            ImageContainer.ListDataFolders([.. points.Select(static point => $"1 0 8:1 / {point} rw - ext4 a rw")]);

        Assert.Equal([volume, $"{volume}/server", disk, $"{disk}/server"], folders);
    }

    private void MountAll(string volumes) =>
        _mounts.AddRange(volumes.Split(' ').Select(name => new Mount(_site.Root.Of(name), name, name)));

    private ServeRequest Request(string disks) => new(_site.Disks(disks), new Dictionary<string, string>());
}
