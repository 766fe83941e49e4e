using Walrus.Ledger.Transactions;

namespace Walrus.Network.Support.Cli.Support;

/// <summary>Stands between a command and its gateway, and lets a test decide what happens to each transaction.</summary>
internal sealed class TransactionProxy(HttpMessageHandler gateway, TransactionProxy.Rule rule) : DelegatingHandler(gateway)
{
    /// <summary>Answers a submission. The first has the number 1.</summary>
    public delegate Task<HttpResponseMessage> Rule(int number, Func<Task<HttpResponseMessage>> forward);

    /// <summary>The transactions that the command has sent, with their repetitions.</summary>
    public List<SignedTransaction> Sent { get; } = [];

    /// <summary>Whether every other request fails once a transaction has been sent.</summary>
    public bool FailsLaterReads { get; init; }

    /// <summary>Runs a command whose twin reads the same nonce, and gets its transaction to the ledger first.</summary>
    public static async Task RunWithTwinAsync(LiveNetwork network, params string[] arguments)
    {
        using TransactionProxy proxy = new(await network.CreateHandlerAsync(), async (number, forward) =>
        {
            if (number == 1)
                (await network.RunAsync(arguments)).AssertDone();
            return await forward();
        });
        (await proxy.RunAsync(arguments)).AssertDone();
    }

    public Task<CliRun> RunAsync(params string[] arguments) => Task.Run(() => CliRun.Of(this, arguments));

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.RequestUri!.AbsolutePath != "/v1/ledger/transactions")
            return FailsLaterReads && Sent.Count > 0 ? new(System.Net.HttpStatusCode.BadGateway) : await ForwardAsync();
        Sent.Add(SignedTransaction.FromBytes(await request.Content!.ReadAsByteArrayAsync(cancellationToken)));
        return await rule(Sent.Count, ForwardAsync);

        Task<HttpResponseMessage> ForwardAsync() => base.SendAsync(request, cancellationToken);
    }
}
