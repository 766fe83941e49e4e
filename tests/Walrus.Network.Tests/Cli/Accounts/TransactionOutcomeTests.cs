using System.Net;
using System.Security.Cryptography;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Accounts;

/// <summary>Tests that each command is one transaction, and says only what it knows of its outcome.</summary>
public sealed class TransactionOutcomeTests(LiveNetwork network)
{
    private const ulong Wal = 1_000_000_000;

    private readonly Address _recipient = new(RandomNumberGenerator.GetBytes(32));

    [Fact]
    public async Task Two_equal_commands_that_read_the_same_nonce_both_pay()
    {
        await TransactionProxy.RunWithTwinAsync(network, await PrepareTransferAsync());

        Assert.Equal(2 * Wal, await GetReceivedAsync());
    }

    [Fact, Scenario]
    public async Task Eight_equal_commands_at_once_all_pay()
    {
        string[] send = await PrepareTransferAsync();

        CliRun[] runs = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => network.RunAsync(send)));

        Assert.All(runs, static run => run.AssertDone());
        Assert.Equal(8 * Wal, await GetReceivedAsync());
    }

    [Fact]
    public async Task Stakes_at_once_leave_enough_to_withdraw_them()
    {
        string[] stake = ["stake", "--node", "node-1", "--amount", "1", "--wallet", await network.CreateWalletAsync(wal: 2)];
        using TransactionProxy proxy = new(await network.CreateHandlerAsync(), async (_, forward) =>
        {
            Assert.Equal(0, (await network.RunAsync(stake)).ExitCode);
            return await forward();
        });

        (await proxy.RunAsync(stake)).AssertFails(1, "must keep 0.001 WAL", "Nothing was spent");

        Assert.Single(proxy.Sent);
    }

    [Fact]
    public async Task A_lost_answer_is_fetched_with_the_same_bytes()
    {
        using TransactionProxy proxy = new(
            await network.CreateHandlerAsync(), static (number, forward) => number == 1 ? LoseAnswerAsync(forward) : forward());

        CliRun run = await proxy.RunAsync(await PrepareTransferAsync());

        Assert.Equal((0, "Sent: 1 WAL"), (run.ExitCode, run.Out.Trim()));
        Assert.Equal(proxy.Sent[0].ToBytes(), proxy.Sent[1].ToBytes());
        Assert.Equal(Wal, await GetReceivedAsync());
    }

    [Fact]
    public async Task An_error_page_of_a_proxy_is_not_taken_for_a_refusal()
    {
        using TransactionProxy proxy = new(
            await network.CreateHandlerAsync(),
            static (number, forward) => number == 1 ? LoseAnswerAsync(forward, HttpStatusCode.Forbidden) : forward());

        (await proxy.RunAsync(await PrepareTransferAsync())).AssertDone();

        Assert.Equal(Wal, await GetReceivedAsync());
    }

    [Theory, Scenario]
    [InlineData(HttpStatusCode.GatewayTimeout)]
    [InlineData(HttpStatusCode.BadRequest)]
    public async Task An_outcome_that_stays_unknown_is_reported_with_its_digest(HttpStatusCode later)
    {
        byte[] body = later == HttpStatusCode.BadRequest
            ? new ErrorEnvelope(ErrorStatus.FailedPrecondition, "EWrongNonce", ErrorDomains.Ledger, "it has no effect").ToJsonUtf8()
            : [];
        using TransactionProxy proxy = new(await network.CreateHandlerAsync(), (number, forward) => number == 1
            ? LoseAnswerAsync(forward)
            : Task.FromResult(new HttpResponseMessage(later) { Content = new ByteArrayContent(body) }));

        CliRun run = await proxy.RunAsync(await PrepareTransferAsync());

        TransactionDigest digest = Assert.Single(proxy.Sent.Select(static sent => sent.Digest).Distinct());
        run.AssertFails(1, $"The outcome of transaction {digest} is unknown", $"/ledger/transactions/{digest}", "nonce is above 0");
        Assert.DoesNotContain("no effect", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("Nothing was spent", run.Error, StringComparison.Ordinal);
        Assert.Equal(Wal, await GetReceivedAsync());
    }

    [Fact]
    public async Task A_failure_after_a_transaction_says_that_it_took_effect()
    {
        using TransactionProxy proxy = new(await network.CreateHandlerAsync(), static (_, forward) => forward()) { FailsLaterReads = true };

        CliRun run = await proxy.RunAsync("stake", "--node", "node-1", "--wallet", await network.CreateWalletAsync());

        run.AssertFails(1, $"transaction {Assert.Single(proxy.Sent).Digest} took effect");
        Assert.DoesNotContain("Nothing was spent", run.Error, StringComparison.Ordinal);
    }

    private static async Task<HttpResponseMessage> LoseAnswerAsync(
        Func<Task<HttpResponseMessage>> forward, HttpStatusCode status = HttpStatusCode.GatewayTimeout)
    {
        (await forward()).Dispose();
        return new HttpResponseMessage(status) { Content = new StringContent("<html>Error</html>", null, "text/html") };
    }

    private async Task<string[]> PrepareTransferAsync() =>
        ["send-wal", "--to", $"{_recipient}", "--amount", "1", "--wallet", await network.CreateWalletAsync()];

    private async Task<ulong> GetReceivedAsync() =>
        (await network.GetAsync()).Ledger.Read(machine => machine.FindAccount(_recipient)?.Balance ?? 0);
}
