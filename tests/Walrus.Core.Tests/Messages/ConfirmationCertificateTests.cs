using System.Text.Json;
using Walrus.Core.Bcs;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;

namespace Walrus.Core.Tests.Messages;

public sealed class ConfirmationCertificateTests
{
    private static readonly ConfirmationCertificate Certificate = new([2, 0], new byte[] { 1, 255 }, new byte[96]);

    [Fact]
    public void JSON_serialization_uses_the_upload_relay_format()
    {
        string json = JsonSerializer.Serialize(Certificate);
        Assert.Equal($$"""{"signers":[2,0],"serialized_message":[1,255],"signature":"{{Convert.ToBase64String(new byte[96])}}"}""", json);
        ConfirmationCertificate read = JsonSerializer.Deserialize<ConfirmationCertificate>(json)!;
        Assert.Equal(Certificate.Signers, read.Signers);
        Assert.Equal(Certificate.SerializedMessage.ToArray(), read.SerializedMessage.ToArray());
        Assert.Equal(Certificate.Signature.ToArray(), read.Signature.ToArray());
    }

    [Theory]
    [InlineData("[]")]
    [InlineData("""{"signers":[0],"serialized_message":[1]}""")]
    [InlineData("""{"signers":0,"serialized_message":[1],"signature":"AAAA"}""")]
    [InlineData("""{"signers":[65536],"serialized_message":[1],"signature":"AAAA"}""")]
    [InlineData("""{"signers":["0"],"serialized_message":[1],"signature":"AAAA"}""")]
    [InlineData("""{"signers":[0],"serialized_message":[256],"signature":"AAAA"}""")]
    [InlineData("""{"signers":[0],"serialized_message":[1],"signature":"?"}""")]
    [InlineData("""{"signers":[0],"serialized_message":[1],"signature":"AAAA"}""")]
    public void Malformed_JSON_is_rejected(string json) =>
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<ConfirmationCertificate>(json));

    [Fact]
    public void Duplicate_signers_and_signatures_of_the_wrong_length_are_rejected()
    {
        Assert.Throws<InvalidCertificateException>(() => new ConfirmationCertificate([1, 2, 1], default, new byte[96]));
        Assert.Throws<InvalidSignatureException>(() => new ConfirmationCertificate([1], default, new byte[97]));
        Assert.Throws<InvalidSignatureException>(() => new Certificate(new byte[48], default, default));
    }

    [Fact]
    public void A_signer_count_that_exceeds_the_input_is_rejected() =>
        Assert.Throws<BcsException>(() => BcsFormat.FromBytes<ConfirmationCertificate>([0xff, 0xff, 0xff, 0x07, 0, 0]));

    [Fact]
    public void Signer_indices_outside_the_committee_are_rejected() =>
        Assert.Equal("EInvalidBitmap", Assert.Throws<InvalidCertificateException>(() => Certificate.ForLedger(2)).Reason);
}
