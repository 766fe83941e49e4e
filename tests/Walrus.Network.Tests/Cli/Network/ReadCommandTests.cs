using System.Runtime.Versioning;
using Walrus.Cli.Slivers;
using Walrus.Client.Http;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Network;

public sealed class ReadCommandTests
{
    private static readonly string Blob = new('A', 43);

    [Fact]
    public void Missing_or_malformed_arguments_are_usage_errors()
    {
        CliRun.Of("read").AssertFails(2, "BLOB_ID");
        CliRun.Of("read", "b").AssertFails(2, "Invalid value 'b' for BLOB_ID: expected a blob id");
        CliRun.Of("read", $"{System.Numerics.BigInteger.Pow(2, 248)}").AssertFails(2, $"is the blob id {new string('A', 41)}AE.");
        CliRun.Of("read-balance", "deposit").AssertFails(2, "--amount");
        foreach (string amount in (string[])["0", "-1", "1.", ".5", "1.0000000001", "1e3", "1.2.3", "18446744073.709551616", "x"])
        {
            CliRun.Of("read", Blob, $"--pay-up-to={amount}").AssertFails(2, "--pay-up-to", "amount of WAL");
            CliRun.Of("read-balance", "deposit", $"--amount={amount}").AssertFails(2, "--amount", "amount of WAL");
        }
    }

    [Theory]
    [InlineData("-h")]
    [InlineData("--")]
    public void A_blob_id_may_look_like_an_option(string start) =>
        CliRun.Of("read", start + new string('A', 41)).AssertFails(1, "cannot be reached");

    [Fact]
    public void A_key_file_is_required_only_for_paid_reads()
    {
        using TemporaryFolder folder = new();
        CliRun.Of("read", Blob, "--pay-up-to", "18446744073.709551615", "--wallet", folder.Of("none"))
            .AssertFails(1, "no key file", "--wallet");
        CliRun.Of("read-balance", "show", "--wallet", folder.Of("none")).AssertFails(1, "no key file", "--wallet");
        CliRun.Of("read", Blob).AssertFails(1, "cannot be reached", "Is the network running?", "--url");
    }

    [Fact]
    public void A_failed_read_leaves_no_output_file()
    {
        using TemporaryFolder folder = new();
        CliRun.Of("read", Blob, "--out", folder.Of("blob")).AssertFails(1, "cannot be reached");
        Assert.Empty(Directory.EnumerateFileSystemEntries(folder.Path));
    }

    [Fact]
    [LinuxOnly]
    public void An_output_path_that_refers_to_an_open_file_descriptor_is_rejected()
    {
        using TemporaryFolder folder = new();
        string link = folder.Of("like-dev-stdout");
        File.CreateSymbolicLink(link, "/proc/self/fd/1");
        CliRun.Of("read", Blob, "--out", link).AssertFails(1, $"'{link}' is not a regular file", "Choose another name");
        Assert.Equal("/proc/self/fd/1", new FileInfo(link).LinkTarget);
    }

    [Fact]
    [LinuxOnly]
    [UnsupportedOSPlatform("windows")]
    public void Replacing_a_file_preserves_its_mode_and_symbolic_link()
    {
        using TemporaryFolder folder = new();
        string file = folder.Write("secret", "before"u8.ToArray()), link = folder.Of("link");
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        File.CreateSymbolicLink(link, "secret");
        using (OutputFile broken = new(link))
            broken.Stream.Write("half"u8);
        Assert.Equal("before", File.ReadAllText(file));
        using (OutputFile output = new(link))
        {
            output.Stream.Write("after"u8);
            output.Finish();
        }

        Assert.Equal(("after", "secret"), (File.ReadAllText(file), new FileInfo(link).LinkTarget));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        Assert.Equal(2, Directory.EnumerateFiles(folder.Path).Count());
    }

    [Fact]
    [LinuxOnly]
    public void A_relative_link_in_the_current_folder_is_resolved_against_that_folder()
    {
        string link = Path.GetRandomFileName(), target = Path.GetRandomFileName();
        File.CreateSymbolicLink(link, target);
        try
        {
            using (OutputFile output = new(link))
                output.Finish();
            Assert.True(File.Exists(Path.Combine(Environment.CurrentDirectory, target)));
        }
        finally
        {
            File.Delete(link);
            File.Delete(target);
        }
    }

    [Fact]
    public void A_rejected_read_shows_the_gateways_reason_without_payment_advice()
    {
        using TestGateway gateway = new();
        ErrorEnvelope unknown = new(ErrorStatus.NotFound, "BLOB_NOT_FOUND", ErrorDomains.Daemon, "no blob of this id is stored");
        gateway.Answer("/v1/ledger/info", TestGateway.Details(shards: 10, maxEpochsAhead: 53));
        gateway.Answer($"/v1/blobs/{Blob}", unknown);
        CliRun run = CliRun.Of(gateway, "read", Blob);
        run.AssertFails(1, $"The gateway refused to read blob {Blob}: no blob of this id is stored (BLOB_NOT_FOUND)", "Check the blob id");
        Assert.DoesNotContain("balance", run.Error, StringComparison.Ordinal);
    }
}
