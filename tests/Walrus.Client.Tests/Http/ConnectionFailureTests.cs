using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Walrus.Client.Ledger;
using Walrus.Client.Payments;
using Walrus.Client.StorageNodes;
using Walrus.Client.Storing;
using Walrus.Client.Tests.Network;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Parameters;

namespace Walrus.Client.Tests.Http;

/// <summary>Each client throws its documented exception for every kind of connection failure.</summary>
public sealed class ConnectionFailureTests
{
    private static readonly BlobId Blob = new(new byte[32]);

    public enum Fault
    {
        Refused,
        ResetAtOnce,
        Silent,
        AnswerBreaksOff,
        ErrorBreaksOff,
        ErrorStalls,
    }

    public static TheoryData<Fault> Faults => [.. Enum.GetValues<Fault>()];

    [Theory, InlineData(Fault.Refused, UnreachableKind.Refused), InlineData(Fault.ResetAtOnce, UnreachableKind.Refused),
        InlineData(Fault.ErrorBreaksOff, UnreachableKind.Broken)]
    internal async Task Node_client_reports_the_node_as_unreachable(Fault fault, UnreachableKind kind)
    {
        NodeUnreachableException failure = await FailsAsync<NodeUnreachableException>(
            fault,
            static http => new StorageNodeClient(http, new RedStuffParameters(10), TimeProvider.System).GetMetadataAsync(Blob, default));
        Assert.Equal(kind, failure.Kind);
    }

    [Theory, MemberData(nameof(Faults))]
    public async Task Ledger_client_throws_without_a_status_code(Fault fault) =>
        Assert.Null((await FailsAsync<LedgerApiException>(fault, static http => new LedgerClient(http).GetInfoAsync())).Code);

    [Theory, MemberData(nameof(Faults))]
    public Task Relay_client_reports_the_relay_as_unreachable(Fault fault) =>
        FailsAsync<GatewayUnreachableException>(fault, static http => new RelayClient(http).IsFreeAsync());

    [Theory, MemberData(nameof(Faults))]
    public Task Gateway_read_throws_ReadPaymentException(Fault fault) =>
        FailsAsync<ReadPaymentException>(fault, static http => ReadAsync(http, Stream.Null));

    [Fact]
    public async Task Full_disk_during_a_read_is_not_reported_as_a_gateway_failure()
    {
        using HttpClient http = Connect(StubHandler.Body(static () => new MemoryStream(new byte[100]), 100));
        Pipe disk = new();
        await disk.Reader.CompleteAsync(new IOException("No space left on device"));
        await Assert.ThrowsAsync<IOException>(() => ReadAsync(http, disk.Writer.AsStream()));
    }

    [Fact]
    public async Task Stalled_ledger_response_ends_on_timeout_or_cancellation()
    {
        using HttpClient impatient = Connect(Answer(HttpStatusCode.OK, breaksOff: false), timesOut: true),
            patient = Connect(Answer(HttpStatusCode.OK, breaksOff: false));
        await Assert.ThrowsAsync<LedgerApiException>(() => new LedgerClient(impatient).GetInfoAsync().WaitAsync(TimeSpan.FromSeconds(30)));

        using CancellationTokenSource caller = new();
        Task waiting = new LedgerClient(patient).GetInfoAsync(caller.Token);
        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    private static async Task ReadAsync(HttpClient http, Stream destination) =>
        await new GatewayBlobs(http, ConsistencyCheck.Default).CopyAsync(Blob, null, 100, null, destination, default);

    private static async Task<T> FailsAsync<T>(Fault fault, Func<HttpClient, Task> call) where T : Exception
    {
        using HttpClient http = fault switch
        {
            Fault.Refused => Connect(new SocketsHttpHandler
            {
                UseProxy = false,
                ConnectCallback = static (_, _) => throw new SocketException((int)SocketError.ConnectionRefused),
            }),
            Fault.ResetAtOnce =>
                Connect(new SocketsHttpHandler { UseProxy = false, ConnectCallback = static (_, _) => new(ResetConnection()) }),
            Fault.Silent => Connect(
                new StubHandler(static (_, limit) => new TaskCompletionSource<HttpResponseMessage>().Task.WaitAsync(limit)),
                timesOut: true),
            Fault.AnswerBreaksOff => Connect(Answer(HttpStatusCode.OK, breaksOff: true)),
            Fault.ErrorBreaksOff => Connect(Answer(HttpStatusCode.BadGateway, breaksOff: true)),
            _ => Connect(Answer(HttpStatusCode.BadGateway, breaksOff: false), timesOut: true),
        };
        return await Assert.ThrowsAnyAsync<T>(() => call(http).WaitAsync(TimeSpan.FromSeconds(30)));
    }

    private static HttpClient Connect(HttpMessageHandler handler, bool timesOut = false) =>
        new(handler)
        {
            BaseAddress = new Uri("http://server.test"),
            Timeout = timesOut ? TimeSpan.FromMilliseconds(100) : Timeout.InfiniteTimeSpan,
        };

    /// <summary>Creates a handler that sends the headers, but never the body.</summary>
    private static StubHandler Answer(HttpStatusCode status, bool breaksOff)
    {
        Pipe body = new();
        if (breaksOff)
            body.Writer.Complete(new HttpIOException(HttpRequestError.ResponseEnded));
        return StubHandler.Body(() => body.Reader.AsStream(), 100, status);
    }

    /// <summary>Creates a connection whose server stopped before accepting it.</summary>
    private static NetworkStream ResetConnection()
    {
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        Socket client = new(SocketType.Stream, ProtocolType.Tcp);
        client.Connect(server.LocalEndpoint);
        NetworkStream connection = new(client, ownsSocket: true);
        Assert.True(server.Server.Poll(TimeSpan.FromSeconds(30), SelectMode.SelectRead));
        server.Stop();
        Assert.True(client.Poll(TimeSpan.FromSeconds(30), SelectMode.SelectRead));
        return connection;
    }
}
