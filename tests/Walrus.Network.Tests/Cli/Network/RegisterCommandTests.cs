using System.Text;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Network;

public sealed class RegisterCommandTests
{
    private static readonly string Blob = new('A', 43);
    private static readonly string Root = new('5', 64);

    [Fact]
    public void Missing_or_malformed_arguments_are_usage_errors()
    {
        CliRun.Of("register", "--blob-id", Blob, "--root-hash", Root, "--size", "1").AssertFails(2, "--epochs");
        CliRun.Of("register", "--blob-id", "b", "--root-hash", Root, "--size", "1", "--epochs", "1")
            .AssertFails(2, "Invalid value 'b' for --blob-id: expected ");
        CliRun.Of("register", "--blob-id", Blob, "--root-hash", "5", "--size", "1", "--epochs", "1")
            .AssertFails(2, "Invalid value '5' for --root-hash: expected 64 hexadecimal digits.");
        CliRun.Of("register", "--blob-id", Blob, "--root-hash", Root, "--size", "-1", "--epochs", "1")
            .AssertFails(2, "Invalid value '-1' for --size: expected a whole number of at least 0.");
    }

    [Fact]
    public void An_epoch_count_above_the_maximum_is_rejected_before_signing()
    {
        using TemporaryFolder folder = new();
        using TestGateway gateway = new();
        gateway.Answer("/v1/ledger/info", TestGateway.Info(shards: 301, maxEpochsAhead: 53));
        string wallet = folder.Write("key", Encoding.ASCII.GetBytes(Convert.ToBase64String(new byte[33])));
        CliRun.Of(gateway, "register", "--blob-id", Blob, "--root-hash", Root, "--size", "1", "--epochs", "99", "--wallet", wallet)
            .AssertFails(1, "Invalid value '99' for --epochs: the network stores blobs for 1 to 53 epochs.");
        Assert.Equal(["GET /v1/ledger/info"], gateway.Requests);
    }

    [Fact]
    public void A_gateway_that_reports_an_invalid_shard_count_is_rejected()
    {
        using TemporaryFolder folder = new();
        using TestGateway gateway = new();
        gateway.Answer("/v1/ledger/info", TestGateway.Info(shards: 3, maxEpochsAhead: 53));
        string wallet = folder.Write("key", Encoding.ASCII.GetBytes(Convert.ToBase64String(new byte[33])));
        CliRun.Of(gateway, "register", "--blob-id", Blob, "--root-hash", Root, "--size", "1", "--epochs", "1", "--wallet", wallet)
            .AssertFails(1, "a network of 3 shards", "--url");
    }

    [Fact]
    public void A_missing_or_invalid_key_file_produces_a_helpful_error()
    {
        using TemporaryFolder folder = new();
        CliRun.Of("register", "--blob-id", Blob, "--root-hash", Root, "--size", "1", "--epochs", "1", "--wallet", folder.Of("none"))
            .AssertFails(1, "no key file", "--wallet");
        string nonsense = folder.Write("nonsense", "AAAA"u8.ToArray());
        CliRun.Of("register", "--blob-id", Blob, "--root-hash", Root, "--size", "1", "--epochs", "1", "--wallet", nonsense)
            .AssertFails(1, "is not a key file", nonsense);
    }
}
