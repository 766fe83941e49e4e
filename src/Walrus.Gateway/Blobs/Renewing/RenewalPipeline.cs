using System.Collections.Concurrent;
using System.Security.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Grains.Contracts.Ledger;
using Walrus.Grains.Ledger;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Transactions;

namespace Walrus.Gateway.Blobs.Renewing;

/// <summary>Keeps several batches on their way to the ledger.</summary>
/// <remarks>
/// Gateways race for the blobs that pay from their own funds. With fees, the loser's transaction is refused, which leaves a gap in its
/// sender's nonces. So each such batch has a signer of its own: an account with 1 FROST, which is enough to send but not to pay a fee.
/// </remarks>
internal sealed class RenewalPipeline(IRenewalLedger ledger)
{
    /// <summary>The batches that are on their way at once.</summary>
    public const int Depth = 16;

    private readonly ConcurrentDictionary<Address, Ed25519Account[]> _signers = new();

    /// <summary>Sends the batches in their order. Returns the reason of a refusal; null if there was none.</summary>
    public async Task<string?> SendAsync(RenewalPayer payer, RenewalBatch[] batches, long plannedAt, CancellationToken cancellationToken)
    {
        // Outside the lane, the payer's account signs and pays the fee, even for blobs that have funds.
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

                // All renewals of an account share one fence, because two plans may overlap in any blob.
                PaymentFence? fence = batch.NeedsFence ? new PaymentFence(Blob: default, plannedAt) : null;
                try
                {
                    if (signers.Length > 0)
                        await RaceAsync(sender, commands, cancellationToken);
                    else
                        await ledger.SubmitAsync(sender, commands, fence, cancellationToken);
                }
                catch (LedgerRefusedException refused)
                {
                    refusal = refused.Reason;
                }
            }
        }
    }

    /// <summary>Gives the payer's signers their FROST, and returns those that have it; none if the payer signs for itself.</summary>
    public async Task<Ed25519Account[]> OpenSignersAsync(RenewalPayer payer, bool needsOne, CancellationToken cancellationToken)
    {
        FeeStatus fees = ledger.Read(static machine => machine.Fees);
        if (!payer.UsesBlobFunds || !fees.IsCharged)
            return [];
        Ed25519Account[] all = _signers.GetOrAdd(payer.Account.Address, static (_, account) => DeriveSigners(account), payer.Account);
        Ed25519Account[] open = Array.FindAll(all, signer => BalanceOf(signer) > 0);

        // Opening is an ordinary transaction, which costs about as much as a store. Renewals must not wait for it.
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
    /// Waits only while the batch is still a renewal. The pool cannot promise that a lost one will never get into a block, so it would
    /// not answer before its timeout.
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
