using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Founding;
using Walrus.Consensus;
using Walrus.Grains.Consensus;
using Walrus.Grains.Contracts.Ledger;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;
using Walrus.Testing;

namespace Walrus.Grains.Tests.Consensus;

/// <summary>A pool beside a network with one orderer, which stands in for the committee.</summary>
public sealed class TransactionPoolTests
{
    [Fact]
    public async Task Accounts_share_a_block_and_only_the_ledger_refuses_what_was_sent_on()
    {
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 4 }, TestContext.Current.CancellationToken);
        IServiceProvider services = network.Services(0);
        TransactionPool pool = new(
            network.Ledger, services.GetRequiredService<LedgerFounding>(), services.GetRequiredService<NetworkClock>(),
            new LedgerSequencerOptions { TransactionsPerBlock = 4 });
        using Ed25519Account busy = network.Keys.Account(NetworkFounder.TreasuryAccount);
        using Ed25519Account quiet = network.Keys.Account(NetworkFounder.DevelopmentAccount),
        stranger = Ed25519Account.FromSeed(new byte[32]);
        foreach (ulong nonce in new ulong[] { 0, 1, 2, 3, 4, 5 })
            Assert.True(pool.TryAddForwarded(Sign(busy, nonce).ToBytes()));
        Task<SubmissionReply> first = Submit(Sign(quiet, 0)), early = Submit(Sign(quiet, 2)), rival = Submit(Sign(quiet, 0, amount: 2));

        Assert.Equal(Reason.EInsufficientBalance, (await Submit(Sign(stranger, 0))).Refusal);
        Assert.False(pool.TryAddForwarded([1, 2, 3]));
        Assert.Equal(
            [(busy.Address, 0ul), (quiet.Address, 0ul), (busy.Address, 1ul), (busy.Address, 2ul)],
            pool.SelectBlock().Select(static signed => (signed.Transaction.Sender, signed.Transaction.Nonce)));
        Assert.Single(pool.TakeDue(new NodeId(new Digest(1, 1))));
        pool.Settle();
        Assert.False(first.IsCompleted || rival.IsCompleted || early.IsCompleted);

        await services.GetRequiredService<ILedgerOrderer>().SubmitAsync(new LedgerSubmission(Sign(quiet, 0, amount: 2).ToBytes()));
        pool.Settle();

        Assert.NotNull((await rival).Effects);
        Assert.Equal(Reason.EWrongNonce, (await first).Refusal);

        Task<SubmissionReply> Submit(SignedTransaction signed) => pool.SubmitAsync(new LedgerSubmission(signed.ToBytes()));

        SignedTransaction Sign(Ed25519Account account, ulong nonce, ulong amount = 1) => network.Ledger.Read(machine =>
            new TransactionBuilder().Add(new TransferWal(busy.Address, amount)).Sign(
                machine.Network, account, nonce, machine.Epoch.Plus(1)));
    }
}
