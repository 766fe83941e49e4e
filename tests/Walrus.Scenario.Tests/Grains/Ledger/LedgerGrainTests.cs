using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Runtime.Contracts;
using Walrus.Runtime.Replication.Replica;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.Grains.Ledger;

public sealed class LedgerGrainTests(NetworkFixture fixture) : IClassFixture<NetworkFixture>
{
    private const ulong Funds = 1_000_000;
    private readonly WalrusNetwork _network = fixture.Network;

    private ILedgerGrain Ledger => _network.Cluster.Client.GetGrain<ILedgerGrain>(0);

    [Fact]
    public async Task Duplicate_transaction_gets_the_same_reply_and_is_applied_once()
    {
        using Ed25519Account sender = await FundedAsync(1);
        Address receiver = Address.Parse("0x5001");
        LedgerSubmission payment = Sign(sender, nonce: 0, receiver, 10);
        SubmissionReply[] replies = await Task.WhenAll(Ledger.SubmitAsync(payment), Ledger.SubmitAsync(payment));
        SubmissionReply later = await Ledger.SubmitAsync(payment);
        Assert.All(replies, reply => Assert.Equal(later.Effects, reply.Effects));
        Assert.Equal(10ul, await BalanceAsync(receiver, later.Head));
    }

    [Fact]
    public async Task Transactions_that_arrive_out_of_order_are_applied_in_the_order_of_their_nonces()
    {
        using Ed25519Account sender = await FundedAsync(2);
        Address receiver = Address.Parse("0x5002");
        SubmissionReply[] replies = await Task.WhenAll(
            Enumerable.Range(0, 20).Reverse().Select(nonce => Ledger.SubmitAsync(Sign(sender, (ulong)nonce, receiver, 1))));
        Assert.All(replies, static reply => Assert.Null(reply.Refusal));
        Assert.Equal(20ul, await BalanceAsync(receiver, replies.Max(static reply => reply.Head)));
    }

    /// <summary>
    /// The call must time out before a transaction with an early nonce is rejected, so that a lost transaction can be resent while later
    /// ones are still waiting for it.
    /// </summary>
    [Fact]
    public async Task Unanswered_submission_times_out_early_enough_to_be_resent()
    {
        using Ed25519Account sender = await FundedAsync(6);
        Address receiver = Address.Parse("0x5006");
        await Assert.ThrowsAsync<TimeoutException>(() => Ledger.SubmitAsync(Sign(sender, nonce: 1, receiver, 1)));
        Task<SubmissionReply> again = Ledger.SubmitAsync(Sign(sender, nonce: 1, receiver, 1));
        Assert.Null((await Ledger.SubmitAsync(Sign(sender, nonce: 0, receiver, 1))).Refusal);
        Assert.Null((await again).Refusal);
        Assert.Equal(2ul, await BalanceAsync(receiver, (await again).Head));
    }

    [Fact]
    public async Task Transaction_with_a_used_nonce_is_rejected_without_side_effects()
    {
        using Ed25519Account sender = await FundedAsync(3);
        Address receiver = Address.Parse("0x5003");
        await Ledger.SubmitAsync(Sign(sender, nonce: 0, receiver, 1));
        SubmissionReply again = await Ledger.SubmitAsync(Sign(sender, nonce: 0, receiver, 2));
        Assert.Equal(Reason.EWrongNonce, again.Refusal);
        Assert.Equal(1ul, await BalanceAsync(receiver, again.Head));
    }

    [Fact]
    public async Task Aborted_transaction_consumes_its_nonce_and_transfers_nothing()
    {
        using Ed25519Account sender = await FundedAsync(4);
        Address receiver = Address.Parse("0x5004");
        SubmissionReply reply = await Ledger.SubmitAsync(Sign(sender, nonce: 0, receiver, Funds + 1));
        Assert.Equal(Reason.EInsufficientBalance, BcsFormat.FromBytes<TransactionEffects>(reply.Effects).Status.AbortReason);
        Assert.Null((await Ledger.SubmitAsync(Sign(sender, nonce: 1, receiver, 7))).Refusal);
        Assert.Equal(7ul, await BalanceAsync(receiver, await Ledger.GetHeadAsync()));
    }

    [Fact]
    public async Task Forged_signatures_and_malformed_transactions_are_rejected()
    {
        using Ed25519Account sender = await FundedAsync(5);
        byte[] forged = Sign(sender, nonce: 0, Address.Parse("0x5005"), 1).SignedTransaction;
        forged[^40] ^= 1;
        Assert.Equal(Reason.EInvalidSignature, (await Ledger.SubmitAsync(new LedgerSubmission(forged))).Refusal);
        Assert.NotNull((await Ledger.SubmitAsync(new LedgerSubmission([1, 2, 3]))).Refusal);
        Assert.NotNull((await Ledger.SubmitAsync(new LedgerSubmission([]))).Refusal);
    }

    /// <summary>The exception must survive serialization, because a grain may run in a different process from the HTTP handler.</summary>
    [Fact]
    public void LedgerBehindException_keeps_its_type_when_serialized()
    {
        Serializer serializer = _network.Services(0).GetRequiredService<Serializer>();
        Exception? heard =
            serializer.Deserialize<Exception>(serializer.SerializeToArray<Exception>(new LedgerBehindException(new IOException("away"))));
        Assert.IsType<LedgerBehindException>(heard);
    }

    private async Task<Ed25519Account> FundedAsync(byte number)
    {
        byte[] seed = new byte[Ed25519Account.SeedLength];
        seed[0] = number;
        Ed25519Account account = Ed25519Account.FromSeed(seed);
        using StringContent body = new($"{{\"address\":\"{account.Address}\",\"amount\":{Funds}}}");
        using HttpResponseMessage paid =
            await _network.Gateway.PostAsync(new Uri("/dev/v1/faucet", UriKind.Relative), body, TestContext.Current.CancellationToken);
        Assert.True(paid.IsSuccessStatusCode);
        return account;
    }

    private LedgerSubmission Sign(Ed25519Account sender, ulong nonce, Address receiver, ulong amount)
    {
        SignedTransaction signed = new TransactionBuilder().Add(new TransferWal(receiver, amount))
            .Sign(_network.LedgerGenesis.ComputeNetworkId(), sender, nonce, new Epoch(2));
        return new LedgerSubmission(signed.ToBytes());
    }

    private async Task<ulong> BalanceAsync(Address address, long head)
    {
        LedgerReplica replica = _network.Ledger;
        await replica.WaitForPositionAsync(head, TestContext.Current.CancellationToken);
        return replica.Read(machine => machine.FindAccount(address)?.Balance ?? 0);
    }
}
