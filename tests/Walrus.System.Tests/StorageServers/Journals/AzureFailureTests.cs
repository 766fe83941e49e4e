using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Identity;
using Azure.Storage.Blobs;
using Walrus.Storage.Azure.Journals;
using Walrus.Storage.Journals;
using Walrus.Support.Servers;
using Walrus.Support.Stores;

namespace Walrus.System.Tests.StorageServers.Journals;

/// <summary>Checks that the journal throws an <see cref="IOException"/> for every kind of Azure outage, and recovers later.</summary>
[Needs(Tool.Azurite)]
public sealed class AzureFailureTests(AzuriteServer server)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(LinkState.Silent, 0)]
    [InlineData(LinkState.Silent, 2)]
    [InlineData(LinkState.Resetting, 0)]
    [InlineData(LinkState.Resetting, 2)]
    public async Task The_journal_recovers_after_a_service_outage(LinkState state, int retries)
    {
        string direct = await server.GetConnectionStringAsync();
        int port = new BlobServiceClient(direct).Uri.Port;
        await using TestLink link = new(port);
        string connection = direct.Replace($":{port}/", $":{link.Port}/", StringComparison.Ordinal);
        BlobClientOptions options = new() { Retry = { MaxRetries = retries, Delay = TimeSpan.FromMilliseconds(1) } };
        options.AddPolicy(new ImpatientWhileSilent(link), HttpPipelinePosition.PerCall);
        await using AzureLedgerJournal journal =
            new(new BlobContainerClient(connection, $"away-{state}-{retries}".ToLowerInvariant(), options));
        await journal.AcquireWriterAsync(Cancel);
        await journal.AppendAsync(0, [Bytes.Of("a")], Cancel);
        link.State = state;
        await Assert.ThrowsAsync<JournalUnknownOutcomeException>(async () => await journal.AppendAsync(1, [Bytes.Of("b")], Cancel));
        await RequireAwayAsync(journal);
        link.State = LinkState.Open;
        long head = await journal.AcquireWriterAsync(Cancel);
        Assert.InRange(head, 1, 2);
        Assert.Equal(head + 1, await journal.AppendAsync(head, [Bytes.Of("c")], Cancel));
    }

    [Fact]
    public async Task A_refused_connection_throws_an_IOException()
    {
        BlobClientOptions options = new() { Retry = { MaxRetries = 1, Delay = TimeSpan.FromMilliseconds(1) } };
        await using AzureLedgerJournal journal = new(new BlobContainerClient(
            "DefaultEndpointsProtocol=http;AccountName=a;AccountKey=a2V5;BlobEndpoint=http://127.0.0.1:1/a;", "c", options));
        await RequireAwayAsync(journal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_failure_to_get_a_token_throws_an_IOException(bool isUnavailable)
    {
        NoToken credential =
            new(isUnavailable ? new CredentialUnavailableException("no identity") : new AuthenticationFailedException("refused"));
        await using AzureLedgerJournal journal = new(new BlobContainerClient(new Uri("https://127.0.0.1:1/a/c"), credential));
        await RequireAwayAsync(journal);
        Assert.Contains(
            "token", (await Assert.ThrowsAsync<IOException>(async () => await journal.GetHeadAsync(Cancel))).Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public async Task Cancellation_by_the_caller_throws_an_OperationCanceledException(int retries)
    {
        await using TestLink silent =
            new(new BlobServiceClient(await server.GetConnectionStringAsync()).Uri.Port) { State = LinkState.Silent };
        BlobClientOptions options = new()
        {
            Retry =
            {
                MaxRetries = retries,
                Delay = TimeSpan.FromMilliseconds(1),
                NetworkTimeout = TimeSpan.FromMilliseconds(retries > 0 ? 50 : 60_000),
            },
        };
        await using AzureLedgerJournal journal = new(new BlobContainerClient(
            $"DefaultEndpointsProtocol=http;AccountName=a;AccountKey=a2V5;BlobEndpoint=http://127.0.0.1:{silent.Port}/a;", "c", options));
        using CancellationTokenSource patience = new(TimeSpan.FromMilliseconds(200));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await journal.GetHeadAsync(patience.Token));
    }

    private static async Task RequireAwayAsync(ILedgerJournal journal)
    {
        await Assert.ThrowsAsync<IOException>(async () => await journal.AcquireWriterAsync(Cancel));
        await Assert.ThrowsAsync<IOException>(async () => await journal.GetHeadAsync(Cancel));
        await Assert.ThrowsAsync<IOException>(async () => await journal.FindAsync(0, Cancel));
        await Assert.ThrowsAsync<IOException>(async () => await journal.WaitForAppendAsync(5, Cancel));
    }

    /// <summary>Makes requests time out quickly while the link is silent. Other requests keep the default timeout.</summary>
    private sealed class ImpatientWhileSilent(TestLink link) : HttpPipelineSynchronousPolicy
    {
        public override void OnSendingRequest(HttpMessage message) =>
            message.NetworkTimeout = link.State == LinkState.Silent ? TimeSpan.FromMilliseconds(100) : null;
    }

    private sealed class NoToken(Exception reason) : TokenCredential
    {
        public override AccessToken GetToken(TokenRequestContext requestContext, CancellationToken cancellationToken) => throw reason;

        public override ValueTask<AccessToken> GetTokenAsync(TokenRequestContext requestContext, CancellationToken cancellationToken) =>
            throw reason;
    }
}
