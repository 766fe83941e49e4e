using System.Net;
using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Http;
using Walrus.Client.Payments;
using Walrus.Client.Reading;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;

namespace Walrus.Network.Tests.Node.Challenges;

/// <summary>Tests how clients behave when a gateway pauses reads of a blob during a storage challenge.</summary>
public sealed class HeldReadTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Waiting_for_a_paused_read_does_not_count_as_a_retry()
    {
        using HttpClient http = Gateway(Held(), Held(), Held(), Sends(HttpStatusCode.OK, 2, [1, 2]));
        using WalrusClient walrus = new(http, new() { MaxAttempts = 2, TrustGateway = true });

        Assert.Equal([1, 2], await walrus.ReadAllBytesAsync(default(BlobId), Test));
    }

    [Fact]
    public async Task A_download_interrupted_by_a_challenge_round_resumes_afterwards()
    {
        HttpResponseMessage rest = Sends(HttpStatusCode.PartialContent, 2, [2, 3]);
        using HttpClient http = Gateway(Sends(HttpStatusCode.OK, 3, [1]), Held(), Held(), rest);
        using MemoryStream copy = new();

        await new GatewayBlobs(http, ConsistencyCheck.Default).CopyAsync(default, null, 3, null, copy, Test);

        Assert.Equal([1, 2, 3], copy.ToArray());
        Assert.Equal("bytes=1-2", rest.RequestMessage!.Headers.Range!.ToString());
    }

    [Fact]
    public async Task A_download_interrupted_outside_a_challenge_round_fails()
    {
        using HttpClient http = Gateway(Sends(HttpStatusCode.OK, 3, [1]), Sends(HttpStatusCode.PartialContent, 2, [2, 3]));

        await Assert.ThrowsAsync<ReadPaymentException>(
            () => new GatewayBlobs(http, ConsistencyCheck.Default).CopyAsync(default, null, 3, null, Stream.Null, Test));
    }

    [Fact]
    public async Task The_size_of_a_paid_blob_is_returned_after_the_round_ends()
    {
        HttpResponseMessage unpaid = Refuses(ErrorStatus.PaymentRequired, PaymentReason.VoucherInsufficient);
        using HttpClient http = Gateway(Held(), Held(), unpaid, Sends(HttpStatusCode.OK, 3, []));

        Assert.Equal(3, await new GatewayBlobs(http, ConsistencyCheck.Default).GetSizeAsync(default, Test));
    }

    [Fact]
    public async Task A_paused_read_waits_for_at_most_an_hour()
    {
        FakeTimeProvider time = new();
        HeldRead read = new(time);
        Task<bool> first = read.TryWaitAsync(TimeSpan.FromDays(1), Test);

        time.Advance(TimeSpan.FromHours(1));

        Assert.Equal((true, false), (await first, await read.TryWaitAsync(null, Test)));
    }

    private static HttpClient Gateway(params HttpResponseMessage[] responses) =>
        new(new Script(new(responses))) { BaseAddress = new Uri("http://gateway.test") };

    private static HttpResponseMessage Sends(HttpStatusCode status, int announced, byte[] body) =>
        new(status) { Content = new ByteArrayContent(body) { Headers = { ContentLength = announced } } };

    private static HttpResponseMessage Held() => Refuses(ErrorStatus.Unavailable, "READS_PAUSED");

    private static HttpResponseMessage Refuses(ErrorStatus status, string reason)
    {
        ErrorEnvelope error = new(status, reason, ErrorDomains.Storage, "not now");
        return new((HttpStatusCode)error.HttpCode)
        {
            Content = new ByteArrayContent(error.ToJsonUtf8()),
            Headers = { RetryAfter = new(TimeSpan.Zero) },
        };
    }

    private sealed class Script(Queue<HttpResponseMessage> responses) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            HttpResponseMessage response = responses.Dequeue();
            response.RequestMessage = request;
            return Task.FromResult(response);
        }
    }
}
