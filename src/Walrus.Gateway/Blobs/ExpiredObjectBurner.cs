using System.Security.Cryptography;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Blobs.Renewing;
using Walrus.Ledger;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Publishing;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Gateway.Blobs;

/// <summary>
/// Removes the expired blob objects and reservations of the gateway's own account, which would otherwise stay in every process's state and
/// snapshots. Nothing can revive them. Sites stay, because they outlive their objects' storage.
/// </summary>
/// <remarks>
/// The ledger has no index by owner and end, so this is a paced audit that begins at most once in an epoch. After a start, it begins at a
/// random id. Frequent restarts therefore neglect no part of the account, and gateways that share an account seldom meet.
/// </remarks>
internal sealed class ExpiredObjectBurner(IRenewalLedger ledger, ProcessAccount gateway) : IJob
{
    public const int PageSize = 1000;

    /// <summary>For this long, whoever stored a blob can still look up its object, and learn that it has expired.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromDays(7);

    private ObjectId? _after = new(new Bytes32(RandomNumberGenerator.GetBytes(Bytes32.Length)));
    private Epoch? _begun;
    private long _removed;

    public JobOptions Options { get; } = new("expired_objects") { RunsAfterClockStep = true };

    public TimeSpan Period => TimeSpan.FromSeconds(10);

    public string Progress => $"{Volatile.Read(ref _removed)} objects removed";

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        Epoch now = ledger.Read(static machine => machine.Epoch);
        if (ledger.IsBehind || (_after is null && _begun == now))
            return StepResult.Done;

        (ObjectId? last, Command[] removals) = ledger.Read(ReadPage);
        foreach (Command[] batch in removals.Chunk(TransactionLimits.MaxCommands))
            await RemoveAsync(batch, cancellationToken);
        (_begun, _after) = (_after is null ? now : _begun, last);

        // The pace holds only while there is little to remove, so that the audit keeps up with any rate of stores.
        bool isFirstPassDue = _after is null && _begun is null;
        return isFirstPassDue || removals.Length >= TransactionLimits.MaxCommands ? StepResult.More : StepResult.Done;
    }

    public async Task<StepResult> SettleAsync(CancellationToken cancellationToken)
    {
        StepResult result;
        do
            result = await StepAsync(cancellationToken);
        while (result.HasMore);
        return result;
    }

    private static Command? FindRemoval(LedgerObject? item, long lastEnd) => item switch
    {
        BlobObject blob when blob.End.Value <= lastEnd && SitePointer.Of(blob.Attributes) is null => new BurnBlob(blob.Id),
        StorageReservation space when space.End.Value <= lastEnd => new DestroyReservation(space.Id),
        _ => null,
    };

    /// <summary>Returns the removals for the next page, and the page's last id if more objects may follow.</summary>
    private (ObjectId? Last, Command[] Removals) ReadPage(LedgerMachine machine)
    {
        long lastEnd = machine.Epoch.Value - (long)Math.Ceiling(Grace.TotalMilliseconds / machine.Genesis.EpochDurationMs);
        ObjectId[] page = [.. machine.OwnedObjects(gateway.Account.Address, _after).Take(PageSize)];
        Command[] removals = [.. page.Select(id => FindRemoval(machine.PeekObject(id), lastEnd)).OfType<Command>()];
        return (page.Length == PageSize ? page[^1] : null, removals);
    }

    private async Task RemoveAsync(Command[] batch, CancellationToken cancellationToken)
    {
        TransactionBuilder commands = new();
        Array.ForEach(batch, command => commands.Add(command));
        try
        {
            await ledger.SubmitAsync(gateway.Account, commands, fence: null, cancellationToken);
            Interlocked.Add(ref _removed, batch.Length);
        }
        catch (LedgerRefusedException ex) when (ex.Reason is Reason.EObjectNotFound or Reason.ENotOwner)
        {
            // Another gateway of this account was faster. The next pass finds what it has left.
        }
    }
}
