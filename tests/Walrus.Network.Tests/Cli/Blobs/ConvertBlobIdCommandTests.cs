using System.Numerics;
using System.Text.Json;
using Walrus.Network.Support.Cli.Support;
using Walrus.Support.Vectors;

namespace Walrus.Network.Tests.Cli.Blobs;

public sealed class ConvertBlobIdCommandTests
{
    [Fact]
    [Trait("Category", "Vectors")]
    public void Every_test_vector_converts_to_its_blob_id()
    {
        foreach (IdCase expected in VectorFile.Load<IdFile>("ids.json").Cases)
        {
            Assert.Equal(expected.BlobId + Environment.NewLine, CliRun.Of("convert-blob-id", expected.BlobIdU256).Out);
            JsonElement json = CliRun.Of("convert-blob-id", expected.BlobIdU256, "--json").Json();
            Assert.Equal(JsonValueKind.String, json.ValueKind);
            Assert.Equal(expected.BlobId, json.GetString());
        }
    }

    [Theory]
    [InlineData("12x")]
    [InlineData("")]
    [InlineData("0x12")]
    [InlineData("1.5")]
    public void A_value_that_is_not_a_decimal_integer_is_a_usage_error(string text) =>
        CliRun.Of("convert-blob-id", text)
            .AssertFails(2, $"Invalid value '{text}' for DECIMAL: expected a whole number below 2^256.", "walrus convert-blob-id --help");

    [Fact]
    public void Numbers_that_exceed_256_bits_are_rejected()
    {
        BigInteger end = BigInteger.One << 256;
        Assert.Equal(new string('_', 42) + "8", CliRun.Of("convert-blob-id", (end - 1).ToString()).Out.Trim());
        CliRun.Of("convert-blob-id", end.ToString()).AssertFails(2, "below 2^256");
    }
}
