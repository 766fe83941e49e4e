using System.Net;
using System.Net.Sockets;
using Walrus.Hosting.Files;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Hosting.Serving;
using Walrus.S3.Model;
using Walrus.Support.Servers;

namespace Walrus.Network.Tests.Hosting.Serving;

public sealed class ServePlanTests : IDisposable
{
    private static readonly IPAddress Everywhere = Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any;

    private readonly ServeSite _site = new();

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData("a", 4, "compact")]
    [InlineData("a b", 4, "balanced")]
    [InlineData("a b c", 3, "balanced")]
    [InlineData("a b c,d e", 4, "balanced")]
    [InlineData("a b c d e f g h i j k l", 12, "balanced")]
    [InlineData("a b c d e f g h i j k l m", 13, "compact")]
    public void A_new_server_has_nodes_for_its_disks_and_stays_on_loopback(string names, int nodes, string encoding)
    {
        string[] disks = _site.Disks(names);
        ServerOptions options = _site.Plan(_site.Request(disks));

        Assert.Equal(disks, options.Disks);
        Assert.Equal((nodes, encoding), (options.Nodes, options.S3Settings.Encoding.ToName()));
        Assert.Equal((false, true, 1L << 30), (options.Dev, options.KeysOnDisks, options.EventLogSize));
        Assert.Equal((true, 0), (options.GatewaySettings.PaysOnlyForOwner, options.S3BucketMetrics));
        Assert.All([options.Bind, options.S3Address, options.DashboardAddress], static bind => Assert.Equal(IPAddress.Loopback, bind));
        Assert.NotNull(options.DashboardOptions.SignIn);
        Assert.False(Path.Exists(_site.Folder.Root));
    }

    [Fact]
    public void An_address_for_all_listeners_also_applies_to_S3_and_the_dashboard()
    {
        ServerOptions options = _site.Plan(_site.Request(_site.Disks("a"), "bind", "127.0.0.1"));

        Assert.Equal((IPAddress.Loopback, IPAddress.Loopback), (options.S3Address, options.DashboardAddress));
    }

    [Fact]
    public void A_certificate_opens_S3_and_the_dashboard_for_as_long_as_the_server_has_it()
    {
        ServerOptions options = _site.Start(_site.Request(_site.Disks("a")) with { SelfSigned = "s3.example.com" });
        Assert.Equal((IPAddress.Loopback, Everywhere, Everywhere), (options.Bind, options.S3Address, options.DashboardAddress));

        Assert.Equal(IPAddress.Loopback, _site.Plan(_site.Request([]) with { Forget = ["self-signed"] }).S3Address);
    }

    [Theory, InlineData(null), InlineData("1.5"), InlineData("1.6")]
    public void An_upgraded_server_keeps_its_address_and_encoding_and_gets_the_defaults_of_a_new_one(string? founder)
    {
        new ServeSettings(_site.Disks("a b"), new() { ["nodes"] = "2" }) { FoundedBy = founder }.Save(_site.Folder);
        (IPAddress address, BucketEncoding encoding) =
            founder is null ? (IPAddress.Any, BucketEncoding.Full) : (Everywhere, BucketEncoding.Balanced);

        Assert.All([_site.Start(_site.Request([])), _site.Start(_site.Request([]))], options =>
        {
            Assert.Equal((2, encoding), (options.Nodes, options.S3Settings.Encoding));
            Assert.Equal((IPAddress.Loopback, address, address), (options.Bind, options.S3Address, options.DashboardAddress));
            Assert.Equal((true, 0), (options.GatewaySettings.PaysOnlyForOwner, options.S3BucketMetrics));
            Assert.Equal((true, true), (options.S3Settings.HasStrictUndo, options.S3Settings.InlinesLoneFiles));
        });
    }

    [Fact]
    public void An_address_that_the_operator_gives_wins_over_the_one_that_an_upgrade_has_recorded()
    {
        _site.FoundAsRelease14(_site.Disks("a"));
        Assert.Equal(IPAddress.Any, _site.Start(_site.Request([])).S3Address);
        _site.Variables["Walrus:Bind"] = "127.0.0.1";
        Assert.Equal(IPAddress.Loopback, _site.Plan(_site.Request([])).S3Address);

        _site.Variables.Clear();
        _site.Start(_site.Request([], "s3-bind", "0.0.0.0"));
        ServerOptions options = _site.Start(_site.Request([], "bind", "127.0.0.1"));
        Assert.Equal((IPAddress.Any, IPAddress.Loopback), (options.S3Address, options.DashboardAddress));
    }

    [Fact]
    public void A_new_server_keeps_strict_undo_until_the_operator_turns_it_off()
    {
        Assert.True(_site.Start(_site.Request(_site.Disks("a"))).S3Settings.HasStrictUndo);
        Assert.True(_site.Start(_site.Request([])).S3Settings.HasStrictUndo);

        _site.Start(_site.Request([], "s3-strict-undo", "false"));
        Assert.False(_site.Plan(_site.Request([])).S3Settings.HasStrictUndo);
    }

    [Fact]
    public void The_only_folder_of_a_new_server_is_created_if_its_path_is_relative()
    {
        string folder = _site.Root.Of("objects");
        _site.AssertRefuses(_site.Request([folder]), "There is no folder");

        _site.Plan(_site.Request([Path.GetRelativePath(Environment.CurrentDirectory, folder)])).Served!.PrepareFolder();
        Assert.True(Directory.Exists(Path.Combine(folder, "slivers")));
    }

    [Fact]
    public void A_remembered_address_that_the_machine_lacks_is_named_with_the_way_to_forget_it()
    {
        _site.Start(_site.Request(_site.Disks("a"), "s3-bind", "192.0.2.7", "s3-port", $"{FreePorts.Take()}"));
        Listeners listeners = new(_site.Plan(_site.Request([])) with { Roles = ServerRoles.S3 });

        Assert.Equal(
            "--s3-bind: this machine has no address 192.0.2.7. The server remembers this option; `--forget s3-bind` drops it.",
            Assert.Throws<IOException>(() => listeners.RequireFree([])).Message);
    }

    [Fact]
    public void A_later_start_has_the_disks_and_options_of_the_last_one_but_not_its_one_time_flags()
    {
        string[] disks = _site.Disks("a b c d");
        _site.Start(_site.Request(disks, "s3-port", "9000", "admin-token-file", "token", "disks-were-replaced", "true"));

        ServerOptions options = _site.Plan(_site.Request([]));
        Assert.Equal(disks, options.Disks);
        Assert.Equal((9000, Path.GetFullPath("token"), false), (options.S3Port, options.AdminTokenFile, options.DisksWereReplaced));
        Assert.Equal(ServerOptions.DefaultS3Port, _site.Plan(_site.Request([]) with { Forget = ["s3-port"] }).S3Port);
        _site.AssertRefuses(_site.Request([]) with { Forget = ["s3-prot"] }, "no such option");
    }

    [Fact]
    public void The_environment_overrides_a_remembered_option_and_is_not_remembered_itself()
    {
        _site.Start(_site.Request(_site.Disks("a"), "s3-port", "9000"));
        _site.Variables["Walrus:S3Port"] = "9001";
        Assert.Equal(9002, _site.Plan(_site.Request([], "s3-port", "9002")).S3Port);
        Assert.Equal(9001, _site.Start(_site.Request([])).S3Port);

        _site.Variables.Clear();
        Assert.Equal(9000, _site.Plan(_site.Request([])).S3Port);
    }

    [Fact]
    public void Added_disks_change_neither_the_nodes_nor_the_encoding()
    {
        _site.Start(_site.Request(_site.Disks("a b c")));
        ServerOptions options = _site.Plan(_site.Request(_site.Disks("m l k j i h g f e d c b a")));
        Assert.Equal((13, 3, BucketEncoding.Balanced), (options.Disks!.Count, options.Nodes, options.S3Settings.Encoding));
    }

    [Fact]
    public void Fewer_disks_need_a_confirmation()
    {
        _site.Start(_site.Request(_site.Disks("a b c d")));
        ServeRequest fewer = _site.Request(_site.Disks("a b d"));

        _site.AssertRefuses(fewer, $"leaves out {_site.Root.Of("c")}.");
        Assert.Equal(3, _site.Plan(fewer with { RemovesDisks = true }).Disks!.Count);
    }

    [Fact]
    public void A_missing_disk_stops_only_the_first_start()
    {
        string[] disks = [.. _site.Disks("a b c"), _site.Root.Of("d")];
        _site.AssertRefuses(_site.Request(disks), $"There is no folder {disks[3]}. Mount");

        _site.Start(_site.Request(_site.Disks("a b c d")));
        Directory.Delete(disks[3]);
        Assert.Equal(disks, _site.Plan(_site.Request(disks)).Disks);
    }

    [Fact]
    public void Mistaken_disks_are_refused_with_their_cause()
    {
        string[] disks = _site.Disks("a b");
        _site.AssertRefuses(_site.Request([]), "name its disks");
        _site.AssertRefuses(_site.Request([disks[0], ""]), "not empty");
        _site.AssertRefuses(_site.Request([disks[0], $"{disks[0]}/"]), "is named twice");
        _site.AssertRefuses(_site.Request([string.Join(',', disks)]), "Separate the disks with spaces");
    }

    [Theory]
    [InlineData("roles", "node,gateway")]
    [InlineData("seed", "1")]
    [InlineData("keys", "elsewhere")]
    [InlineData("ledger-folder", "elsewhere")]
    [InlineData("dev", "true")]
    public void An_option_that_makes_no_safe_single_server_is_refused(string name, string value) =>
        _site.AssertRefuses(_site.Request(_site.Disks("a"), name, value), $"--{name}");

    [Fact]
    public void A_dashboard_that_other_machines_reach_cannot_do_without_sign_in() =>
        _site.AssertRefuses(_site.Request(_site.Disks("a"), "dashboard-sign-in", "false", "bind", "0.0.0.0"), "--dashboard-sign-in");

    [Fact]
    public void The_folder_of_another_server_is_refused_unless_its_founding_was_interrupted()
    {
        Directory.CreateDirectory(Path.Combine(_site.Folder.Root, "ledger"));
        _site.AssertRefuses(_site.Request(_site.Disks("a")), "did not found");

        new DataFolder(_site.Folder.Root).Founding.Set();
        Assert.Equal(4, _site.Plan(_site.Request(_site.Disks("a"))).Nodes);
    }

    [Fact]
    public void Damaged_settings_stop_the_start()
    {
        _site.Start(_site.Request(_site.Disks("a")));
        File.WriteAllText(_site.Folder.SettingsFile, "{}");
        _site.AssertRefuses(_site.Request(_site.Disks("a")), "serve.json is damaged");
    }

    [Fact]
    public void A_given_certificate_and_a_self_signed_one_replace_each_other()
    {
        ServeRequest selfSigned = _site.Request(_site.Disks("a")) with { SelfSigned = "s3.example.com" };
        string[] files = new TestAuthority().Issue().Install(_site.Root.Path);
        ServeRequest given = _site.Request([], "tls-cert", files[1], "tls-key", files[3]);

        string trusted = _site.Start(selfSigned).Served!.Settings.SelfSigned!.Certificate;
        _site.Start(given);
        Assert.Equal(files[1], _site.Plan(_site.Request([])).Tls!.Certificate);
        Assert.Equal(_site.Folder.CertificateFile, _site.Start(selfSigned).Tls!.Certificate);
        Assert.Equal(trusted, File.ReadAllText(_site.Folder.AuthorityFile));
        _site.AssertRefuses(given with { SelfSigned = "s3.example.com" }, "give only one");
    }
}
