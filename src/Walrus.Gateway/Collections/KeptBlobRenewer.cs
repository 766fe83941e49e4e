using System.Security.Cryptography;
using Microsoft.Extensions.Hosting;
using Walrus.Core.Identifiers;
using Walrus.Grains.Health;
using Walrus.Grains.Ledger;
using Walrus.Grains.Time;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Fees;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;
using Walrus.Ledger.Transactions;

namespace Walrus.Gateway.Collections;

/// <summary>
/// Renews the kept blobs that are due, from their own funds (collections 3). Every gateway runs one, so no single operator is needed.
/// They need not agree on who does what: a renewal that comes second fails, and costs nothing.
/// </summary>
internal sealed class KeptBlobRenewer(
    LedgerReplica replica, AccountSubmitters submitters, GatewayOptions options, HealthBoard health, ClockDriver driver, NetworkClock clock)
    : BackgroundService
{
    private const int AtOnceWithoutFees = 16;

    private static readonly Problem Failing = new("renewals_failing") { Grace = TimeSpan.FromMinutes(1) };
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _turn = new(1, 1);

    /// <summary>
    /// Signs where fees are charged. A sender needs a balance, but with 1 FROST it cannot pay for a transaction that is no renewal.
    /// </summary>
    private Ed25519Account Renewer =>
        field ??= Ed25519Account.FromSeed(SHA256.HashData(options.Account.SignBytes("walrus-cloud/renewer-account/1"u8)));

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        health.Report(Failing, reason: null);
        driver.AfterStep.Enqueue(RenewDueAsync);
        return base.StartAsync(cancellationToken);
    }

    public override void Dispose()
    {
        _turn.Dispose();
        base.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await replica.WaitForPositionAsync(1, stoppingToken);
        using PeriodicTimer timer = new(Shorter(Period, replica.Read(static machine => machine.Genesis.EpochDurationMs)), clock.Underlying);
        while (await timer.WaitForNextTickAsync(stoppingToken))
            await RenewDueAsync(stoppingToken);

        static TimeSpan Shorter(TimeSpan period, ulong epochMs) =>
            TimeSpan.FromMilliseconds(Math.Clamp(epochMs / 4.0, 100, period.TotalMilliseconds));
    }

    /// <summary>The epochs by which a blob should be renewed now; 0 if it is not due, or its funds are spent.</summary>
    private static uint EpochsDue(LedgerMachine machine, ObjectId id)
    {
        var keeping = Keeping.Of(machine);
        if (machine.FindObject(id) is not SharedBlob { Blob: var blob } shared || blob.End > machine.Epoch.Plus(keeping.Window))
            return 0;
        bool isDue = !machine.Fees.IsCharged || Renewals.IsDue(machine.State, id, blob.RegisteredEpoch, blob.End);
        return isDue && machine.IsCertified(blob.BlobId) ? keeping.EpochsToAdd(shared, machine.Epoch) : 0;
    }

    private async Task RenewDueAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            health.Report(Failing, await RenewAllAsync(cancellationToken));
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            health.Report(Failing, $"Kept blobs cannot be renewed: {failure.Message}");
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Returns why a blob that is still due was not renewed; null if there is none.</summary>
    private async Task<string?> RenewAllAsync(CancellationToken cancellationToken)
    {
        if (replica.IsBehind || FindDue() is not { Length: > 0 } due)
            return null;

        await replica.RequireCaughtUpAsync(cancellationToken);
        bool hasFees = replica.Read(static machine => machine.Fees.IsCharged);
        AccountSubmitter sender = hasFees ? await OpenRenewerAsync(cancellationToken) : submitters.For(options.Account);
        string? failure = null;
        // With fees, a refused transaction leaves a gap in the nonces, and those behind it would wait.
        ParallelOptions turns = new() { MaxDegreeOfParallelism = hasFees ? 1 : AtOnceWithoutFees, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(due, turns, async (id, stop) =>
        {
            if (await RenewAsync(sender, id, stop) is { } reason)
                failure = $"The ledger refuses to renew the kept blob {id}: {reason}.";
        });
        return failure;
    }

    /// <summary>The most urgent come first. Among equals each process has its own order, so that gateways rarely race.</summary>
    private ObjectId[] FindDue() => replica.Read(static machine => machine.Published
        .Renewals.List((machine.Epoch.Plus(1), default), machine.Epoch.Plus(Keeping.Of(machine).Window))
        .Select(static blob => blob.Id)
        .Where(id => EpochsDue(machine, id) > 0)
        .OrderBy(id => (machine.FindBlobObject(id)!.End, id.GetHashCode()))
        .ToArray());

    private async Task<AccountSubmitter> OpenRenewerAsync(CancellationToken cancellationToken)
    {
        if (replica.Read(machine => machine.FindAccount(Renewer.Address)?.Balance ?? 0) == 0)
            await submitters.For(options.Account)
                .SubmitAsync(new TransactionBuilder().Add(new TransferWal(Renewer.Address, 1)), cancellationToken);
        return submitters.For(Renewer);
    }

    private async Task<string?> RenewAsync(AccountSubmitter sender, ObjectId id, CancellationToken cancellationToken)
    {
        for (uint epochs = replica.Read(machine => EpochsDue(machine, id)); epochs > 0; epochs /= 2)
        {
            try
            {
                await sender.SubmitAsync(new TransactionBuilder().Add(new ExtendSharedBlob(id, epochs)), cancellationToken);
                return null;
            }
            catch (LedgerRefusedException refused)
            {
                await replica.RequireCaughtUpAsync(cancellationToken);
                if (replica.Read(machine => EpochsDue(machine, id)) == 0)
                    return null;
                // Later epochs may be sold out. With fees, that makes the transaction one that its sender cannot pay for.
                if (epochs == 1 || refused.Reason is not (Reason.EStorageExceeded or Reason.EInsufficientBalance))
                    return refused.Reason;
            }
        }

        return null;
    }
}
