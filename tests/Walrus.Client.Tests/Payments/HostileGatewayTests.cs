using System.Net;
using System.Text;
using Walrus.Client.Http;
using Walrus.Client.Payments;
using Walrus.Client.Tests.Network;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Errors;

namespace Walrus.Client.Tests.Payments;

/// <summary>Tests paid reads against gateways that do not deliver, or that keep demanding more payment.</summary>
public sealed class HostileGatewayTests
{
    private const int MiB = 1 << 20;
    private static readonly BlobId Blob = BlobId.Parse(new string('A', 43));
    private static readonly Ed25519Account Reader = Ed25519Account.FromSeed(new byte[32]);

    [Fact]
    public async Task Read_fails_after_four_attempts_if_the_gateway_keeps_demanding_more_payment()
    {
        ulong required = MiB;
        int reads = 0;
        ReadPayer payer = Payer(limit: 50, _ =>
        {
            reads++;
            required += 2 * MiB;
            return Refusal(Reason.EVoucherShrunken, new ChannelTerms(default, 1000, 0, required, required, required + MiB, null));
        });
        await Assert.ThrowsAsync<VoucherRefusedException>(() => payer.ReadAsync(Blob, Stream.Null));
        Assert.Equal(4, reads);
    }

    [Fact]
    public async Task Read_fails_if_the_payment_terms_are_invalid()
    {
        ReadPayer payer = Payer(limit: 50, static _ => Json(HttpStatusCode.PaymentRequired,
            new ErrorEnvelope(ErrorStatus.PaymentRequired, Reason.EVoucherShrunken, ErrorDomains.Daemon, "more").ToJsonUtf8()));
        ReadPaymentException nonsense = await Assert.ThrowsAsync<ReadPaymentException>(() => payer.ReadAsync(Blob, Stream.Null));
        Assert.Contains("terms are invalid", nonsense.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Progress_accumulates_across_steps_until_the_gateway_disconnects()
    {
        int steps = 0;
        List<ReadProgress> reports = [];
        ReadPayer payer = Payer(limit: 50, _ => steps++ == 0
            ? new HttpResponseMessage(HttpStatusCode.PartialContent) { Content = new ByteArrayContent(new byte[MiB]) }
            : new HttpResponseMessage(HttpStatusCode.PartialContent) { Content = new BrokenContent(new byte[MiB / 2], MiB) });
        await Assert.ThrowsAsync<ReadPaymentException>(
            () => payer.ReadAsync(Blob, Stream.Null, new Listener(reports), CancellationToken.None));
        Assert.Equal(new ReadProgress(MiB + MiB / 2, 2 * MiB), reports[^1]);
        Assert.Equal(reports.OrderBy(static report => report.Bytes), reports);
    }

    [Theory]
    [InlineData(HttpStatusCode.OK, 2 * MiB)]
    [InlineData(HttpStatusCode.PartialContent, MiB - 1)]
    [InlineData(HttpStatusCode.PartialContent, MiB + 1)]
    public async Task Response_that_does_not_match_the_requested_range_is_rejected(HttpStatusCode code, int length)
    {
        using MemoryStream read = new();
        ReadPayer payer = Payer(limit: 50, _ => new HttpResponseMessage(code) { Content = new ByteArrayContent(new byte[length]) });
        await Assert.ThrowsAsync<ReadPaymentException>(() => payer.ReadAsync(Blob, read));
        Assert.Equal(0, read.Length);
    }

    [Fact]
    public async Task Permanent_voucher_error_is_not_retried()
    {
        int reads = 0;
        ReadPayer payer = Payer(limit: 50, _ =>
        {
            reads++;
            return Refusal(Reason.EInvalidVoucher, null);
        });
        VoucherRefusedException refused = await Assert.ThrowsAsync<VoucherRefusedException>(() => payer.ReadAsync(Blob, Stream.Null));
        Assert.Equal((Reason.EInvalidVoucher, 1), (refused.Reason, reads));
    }

    [Fact]
    public void Step_size_must_be_a_positive_whole_number_of_MiB()
    {
        using HttpClient http = new();
        Assert.Throws<ArgumentException>(() => new ReadPayer(http, Reader, new ReadPaymentOptions { Limit = 1, StepBytes = 1000 }));
        Assert.Throws<ArgumentOutOfRangeException>(() => new ReadPayer(http, Reader, new ReadPaymentOptions { Limit = 1, StepBytes = 0 }));
    }

    private sealed class Listener(List<ReadProgress> reports) : IProgress<ReadProgress>
    {
        public void Report(ReadProgress value) => reports.Add(value);
    }

    /// <summary>Content that is shorter than its declared length.</summary>
    private sealed class BrokenContent : StreamContent
    {
        public BrokenContent(byte[] bytes, long length) : base(new MemoryStream(bytes)) => Headers.ContentLength = length;
    }

    private static HttpResponseMessage Refusal(string reason, ChannelTerms? channel) => Json(HttpStatusCode.PaymentRequired,
        new ErrorEnvelope(ErrorStatus.PaymentRequired, reason, ErrorDomains.Daemon, "more")
        {
            Metadata = new PaymentTerms(Reader.Address, 10, new Epoch(2), MiB, channel).ToMetadata(),
        }.ToJsonUtf8());

    private static HttpResponseMessage Json(HttpStatusCode code, byte[] body) => new(code) { Content = new ByteArrayContent(body) };

    private static ReadPayer Payer(ulong limit, Func<HttpRequestMessage, HttpResponseMessage> read)
    {
        string zero = $"0x{new string('0', 64)}";
        string channel = $$$"""{"gateway":"{{{zero}}}","readPricePerMib":"10","leastExpiry":2,"channel":{"id":"{{{zero}}}","balance":"1000","settledBytes":"0","coveredBytes":"0","deliveredBytes":"0","withdrawableFrom":null}}""";
        string info = $$$"""{"networkId":"{{{zero}}}","epoch":1,"epochState":"ChangeDone","nShards":10,"maxEpochsAhead":53,"prices":{"storagePricePerUnit":"1","writePricePerUnit":"1"},"head":{"height":1},"committee":{"members":[]}}""";
        StubHandler handler = new((request, _) => Task.FromResult(request.RequestUri!.AbsolutePath switch
        {
            "/v1/ledger/info" => Json(HttpStatusCode.OK, Encoding.UTF8.GetBytes(info)),
            ['/', 'v', '1', '/', 'r', ..] => Json(HttpStatusCode.OK, Encoding.UTF8.GetBytes(channel)),
            _ when request.Method == HttpMethod.Head => new HttpResponseMessage { Content = new ByteArrayContent(new byte[2 * MiB]) },
            _ => read(request),
        }));
        return new ReadPayer(
            new HttpClient(handler) { BaseAddress = new Uri("http://gateway.test") }, Reader,
            new ReadPaymentOptions { Limit = limit, StepBytes = MiB });
    }
}
