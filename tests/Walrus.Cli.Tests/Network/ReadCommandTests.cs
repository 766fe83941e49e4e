using System.Runtime.Versioning;
using Walrus.Cli.Slivers;
using Walrus.Cli.Tests.Support;
using Walrus.Client.Http;

namespace Walrus.Cli.Tests.Network;

public sealed class ReadCommandTests
{
    private static readonly string Blob = new('A', 43);

    [Fact]
    public void What_is_missing_or_malformed_is_wrong_usage()
    {
        CliRun.Of("read").AssertFails(2, "BLOB_ID");
        CliRun.Of("read", "b").AssertFails(2, "Invalid value 'b' for BLOB_ID: expected a blob id");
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
    public void Who_pays_needs_a_key_and_who_only_reads_does_not()
    {
        using TemporaryFolder folder = new();
        CliRun.Of("read", Blob, "--pay-up-to", "18446744073.709551615", "--wallet", folder.Of("none"))
            .AssertFails(1, "no key file", "--wallet");
        CliRun.Of("read-balance", "show", "--wallet", folder.Of("none")).AssertFails(1, "no key file", "--wallet");
        CliRun.Of("read", Blob).AssertFails(1, "cannot be reached", "Is the network running?", "--url");
    }

    [Fact]
    public void A_file_is_not_begun_when_there_is_nothing_to_read()
    {
        using TemporaryFolder folder = new();
        CliRun.Of("read", Blob, "--out", folder.Of("blob")).AssertFails(1, "cannot be reached");
        Assert.Empty(Directory.EnumerateFileSystemEntries(folder.Path));
    }

    [Fact]
    [LinuxOnly]
    public void A_name_of_an_open_file_is_not_replaced()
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
    public void A_file_that_is_replaced_keeps_its_mode_and_its_link()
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
    public void A_link_in_the_current_folder_leads_to_a_file_in_it()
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
    public void A_refused_read_gives_the_reason_of_the_gateway_and_nothing_about_payments()
    {
        using TestGateway gateway = new();
        ErrorEnvelope unknown = new(ErrorStatus.NotFound, "BLOB_NOT_FOUND", ErrorDomains.Daemon, "no blob of this id is stored");
        gateway.Answer($"/v1/blobs/{Blob}", unknown);
        CliRun run = CliRun.Of(gateway, "read", Blob);
        run.AssertFails(1, $"The gateway refused to read blob {Blob}: no blob of this id is stored (BLOB_NOT_FOUND)", "Check the blob id");
        Assert.DoesNotContain("balance", run.Error, StringComparison.Ordinal);
    }
}
