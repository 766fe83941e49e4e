using System.Collections.Concurrent;
using System.Security.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Contracts;

namespace Walrus.Gateway.Blobs.Renewing;

/// <summary>Submits several batches of renewals to the ledger concurrently.</summary>
/// <remarks>
/// Gateways race to renew blobs that pay from their own funds. When fees are charged, the loser's transaction is rejected, which leaves a
/// gap in its sender's nonces. Each such batch therefore has its own signer: an account with 1 FROST, which is enough to send a transaction
/// but not to pay a fee.
/// </remarks>
internal sealed class RenewalPipeline(IRenewalLedger ledger)
{
    /// <summary>The maximum number of batches in flight.</summary>
    public const int Depth = 16;

    private readonly ConcurrentDictionary<Address, Ed25519Account[]> _signers = new();

    /// <summary>Submits the batches in order. Returns the reason for a rejection, or null if none was rejected.</summary>
    public async Task<string?> SendAsync(RenewalPayer payer, RenewalBatch[] batches, long plannedAt, CancellationToken cancellationToken)
    {
        // Outside the renewal lane, the payer's account signs and pays the fee, even for blobs that have their own funds.
        bool usesLane = batches[0].LaneMaxFee is not null;
        Ed25519Account[] signers = usesLane ? await OpenSignersAsync(payer, needsOne: true, cancellationToken) : [];
        ConcurrentQueue<RenewalBatch> queue = new(batches);
        string? refusal = null;
        await Task.WhenAll((signers.Length > 0 ? signers : Enumerable.Repeat(payer.Account, Depth)).Select(DrainAsync));
        return refusal;

        async Task DrainAsync(Ed25519Account sender)
        {
            while (queue.TryDequeue(out RenewalBatch? batch))
            {
                TransactionBuilder commands = Build(batch.Commands, batch.LaneMaxFee);

                // Use one payment fence for all of the account's renewals, because two plans can have any blob in common.
                PaymentFence? fence = batch.NeedsFence ? new PaymentFence(Blob: default, plannedAt) : null;
                try
                {
                    if (signers.Length > 0)
                        await RaceAsync(sender, commands, cancellationToken);
                    else
                        await ledger.SubmitAsync(sender, commands, fence, cancellationToken);
                }
                catch (LedgerRefusedException exception)
                {
                    refusal = exception.Reason;
                }
            }
        }
    }

    /// <summary>
    /// Funds the payer's signers and returns the funded ones. The result is empty if the payer signs its own transactions.
    /// </summary>
    public async Task<Ed25519Account[]> OpenSignersAsync(RenewalPayer payer, bool needsOne, CancellationToken cancellationToken)
    {
        FeeStatus fees = ledger.Read(static machine => machine.Fees);
        if (!payer.UsesBlobFunds || !fees.IsCharged)
            return [];
        Ed25519Account[] all = _signers.GetOrAdd(payer.Account.Address, static (_, account) => DeriveSigners(account), payer.Account);
        Ed25519Account[] open = Array.FindAll(all, signer => BalanceOf(signer) > 0);

        // Funding the signers costs about as much as storing a blob. Postpone it if fees are high or the balance is low, so that it does
        // not delay renewals.
        bool isHardToPay = fees.IsAboveFloor || BalanceOf(payer.Account) < 2 * fees.StoreFee + Depth;
        bool canWait = open.Length > 0 || !needsOne;
        if (open.Length == Depth || (canWait && isHardToPay))
            return open;

        IEnumerable<Command> transfers = all.Except(open).Select(static signer => new TransferWal(signer.Address, 1));
        await ledger.SubmitAsync(payer.Account, Build(transfers, maxFee: null), fence: null, cancellationToken);
        return all;
    }

    private static Ed25519Account[] DeriveSigners(Ed25519Account account)
    {
        var signers = new Ed25519Account[Depth];
        byte[] seed = SHA256.HashData(account.SignBytes("walrus-cloud/renewer-account/1"u8));
        for (int i = 0; i < Depth; i++, seed = SHA256.HashData(seed))
            signers[i] = Ed25519Account.FromSeed(seed);
        return signers;
    }

    private static TransactionBuilder Build(IEnumerable<Command> commands, ulong? maxFee) =>
        commands.Aggregate(new TransactionBuilder { MaxFee = maxFee }, static (all, next) => all.Add(next));

    private ulong BalanceOf(Ed25519Account account) => ledger.Read(machine => machine.FindAccount(account.Address)?.Balance ?? 0);

    /// <summary>
    /// Submits a batch, and stops waiting for the result as soon as another gateway has renewed its blobs. The transaction pool would
    /// otherwise respond only after its timeout, because it cannot rule out that the batch is still included in a block.
    /// </summary>
    private async Task RaceAsync(Ed25519Account signer, TransactionBuilder commands, CancellationToken cancellationToken)
    {
        Task moved = ledger.NextMove();
        if (!ledger.Read(IsRenewal))
            return;

        using var givingUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task sending = ledger.SubmitAsync(signer, commands, fence: null, givingUp.Token);
        while (await Task.WhenAny(sending, moved) != sending)
        {
            moved = ledger.NextMove();
            if (ledger.Read(IsRenewal))
                continue;
            givingUp.Cancel();
            await Task.WhenAny(sending);
        }

        cancellationToken.ThrowIfCancellationRequested();
        if (!sending.IsCanceled)
            await sending;

        bool IsRenewal(LedgerMachine machine) =>
            machine.BidOf(commands.Build(machine.Network, signer.Address, nonce: 0, machine.Epoch)).Lane == Lane.Renewal;
    }
}
