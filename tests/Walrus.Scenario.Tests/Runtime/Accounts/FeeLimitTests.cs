using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Replication.Ordering;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Runtime.Accounts;

/// <summary>Tests fee limits on a network that charges fees, with the default targets and the default budget.</summary>
public sealed class FeeLimitTests : IAsyncLifetime
{
    private const ulong Wal = SpendingDependencies.Wal, Bucket = 25 * Wal;

    private WalrusNetwork _network = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private IServiceProvider Services => _network.Services(0);

    private FeeLimit Limit => Services.GetRequiredService<FeeLimit>();

    private AccountSubmitter Gateway => Services.GetRequiredService<AccountSubmitters>().Operator;

    private ulong Balance => _network.Ledger.Read(machine => machine.FindAccount(Gateway.Address)!.Balance);

    public async ValueTask InitializeAsync() =>
        _network = await WalrusNetwork.StartAsync(new() { Nodes = 2, Operators = 2, OpenNetwork = true, Epoch = TimeSpan.FromDays(1) });

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    [Fact]
    public async Task Upload_fails_when_the_fee_budget_is_spent_and_a_retry_reuses_the_registration()
    {
        ObjectId due = (await _network.Client.StoreAsync(new byte[100], epochs: 1)).Object!.Value;
        await RaiseStoreFeeAsync(3 * Wal / 2);
        ulong before = Balance;

        // The long file name makes the second transaction cost eleven times as much as the first.
        Task<HttpResponseMessage> named = PutAsync(length: 500, name: new string('n', 8000));
        await Until("the named blob is registered", () => Balance < before);
        HttpResponseMessage response;
        int stores = 0;
        do
            response = await PutAsync(length: 1000 + stores++);
        while (response.IsSuccessStatusCode && before - Balance <= Bucket);

        Assert.InRange(before - Balance, Bucket / 2, Bucket);
        foreach (HttpResponseMessage refused in (HttpResponseMessage[])[response, await named])
            Assert.Equal((HttpStatusCode.TooManyRequests, "5"), (refused.StatusCode, $"{refused.Headers.RetryAfter}"));

        // After one transaction has timed out, the next is rejected immediately.
        TransactionBuilder expensive = new TransactionBuilder().Add(new SetAttribute(due, "name", new string('n', 50_000)));
        await Assert.ThrowsAsync<LedgerRefusedException>(() => Gateway.SubmitAsync(expensive, Cancel));
        Assert.True(Limit.OfferAsync(Gateway.Address, expensive, isStore: true, Cancel).AsTask().IsFaulted);
        ActiveProblem problem = Services.GetRequiredService<HealthRegistry>().Check().Single(static it => it.Problem.Name == "fees_high");
        Assert.Contains("walrus node set-parameter TargetStateBytesPerDay 512000000", problem.Reason, StringComparison.Ordinal);

        TransactionEffects renewal = await Gateway.SubmitAsync(new TransactionBuilder().Add(new ExtendBlob(due, 1)), Cancel);
        Assert.InRange(renewal.Cost.Other, 1ul, 100ul);

        await Limit.StopAsync(Cancel);
        FeeLimit restarted = ActivatorUtilities.CreateInstance<FeeLimit>(Services);
        await restarted.StartAsync(Cancel);
        Assert.InRange(restarted.Budget.Available, 0ul, Bucket / 2);

        ObjectId registered = _network.Ledger.Read(machine =>
            machine.OwnedObjects(Gateway.Address).Single(id => machine.FindObject(id) is BlobObject { CertifiedEpoch: null }));
        await _network.Clock.AdvanceAsync(TimeSpan.FromHours(1), Cancel);
        using HttpResponseMessage retry = await PutAsync(length: 500, name: new string('n', 8000));
        JsonNode stored = JsonNode.Parse(await retry.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Cancel))!;
        Assert.Equal(registered.ToString(), (string?)stored["newlyCreated"]!["blobObject"]!["id"]);
    }

    [Fact]
    public async Task Offer_stays_reserved_until_its_outcome_is_known_and_transfers_do_not_count_as_fees()
    {
        using CancellationTokenSource givenUp = new();
        LedgerSubmission? held = null;
        TransactionBuilder payment = new TransactionBuilder().Add(new TransferWal(_network.Holder.Address, 5 * Wal));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Gateway.SubmitAsync(payment, HoldAsync, givenUp.Token));
        await Limit.StepAsync(Cancel);
        Assert.InRange(SignedTransaction.FromBytes(held!.SignedTransaction).Transaction.MaxFee ?? 0, Wal / 2, Wal);
        Assert.InRange(Limit.Budget.Available, 0ul, Bucket - Wal / 2);

        await Services.GetRequiredService<ILedgerOrderer>().SubmitAsync(held);
        await Until("the offer is settled", async () => await Limit.StepAsync(Cancel) is not null && Limit.Budget.Available == Bucket);

        async Task<SubmissionReply> HoldAsync(LedgerSubmission submission)
        {
            held = submission;
            await givenUp.CancelAsync();
            throw new OperationCanceledException(givenUp.Token);
        }
    }

    /// <summary>
    /// Raises the store fee by sending transactions that abort. Each one counts as 240 KB of state, which almost doubles the price.
    /// </summary>
    private async Task RaiseStoreFeeAsync(ulong fee)
    {
        AccountSubmitter rich = _network.SubmitterOf(_network.Keys.Account(NetworkFounder.DevelopmentAccount));
        SetAttribute large = new(default(ObjectId), "padding", new string('x', 120_000));
        TransactionBuilder flood = new TransactionBuilder { MaxFee = 1000 * Wal }.Add(large);
        for (int sent = 0; _network.Ledger.Read(static machine => machine.Fees.StoreFee) < fee; sent++)
        {
            Assert.InRange(sent, 0, 100);
            await Assert.ThrowsAsync<LedgerRefusedException>(() => rich.SubmitAsync(flood, Cancel));
        }
    }

    private async Task<HttpResponseMessage> PutAsync(int length, string? name = null)
    {
        using ByteArrayContent body = new(new byte[length]);
        if (name is not null)
            body.Headers.ContentDisposition = new("inline") { FileName = name };
        return await _network.Gateway.PutAsync(new Uri("/v1/blobs?epochs=5", UriKind.Relative), body, Cancel);
    }
}
