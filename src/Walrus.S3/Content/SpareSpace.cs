using System.Threading.RateLimiting;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Publishing;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Objects;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Http;

namespace Walrus.S3.Content;

/// <summary>
/// Registers new blobs in the reservations that deleted blobs leave behind. The ledger never takes capacity back, so this reuse keeps
/// capacity and cost proportional to live data. Only the missing bytes and epochs are bought.
/// </summary>
/// <remarks>
/// A transaction consumes every reservation that it uses. If another gateway takes one first, the transaction aborts at no cost and is
/// planned again.
/// </remarks>
internal sealed class SpareSpace(BlobAccount account) : ISpaceSource
{
    // Each piece needs up to five commands, and a transaction allows 64.
    private const int MaxPieces = 10, MaxConflicts = 20;

    private const int MaxUsefulPieces = 50, TidyLimit = 2000, CrowdedCount = 100;
    private const ulong WorthlessBytes = 64 << 10;

    private readonly ConcurrencyLimiter _oneAtATime = Limiters.Create(1, waiting: int.MaxValue);

    public async Task<T> UseAsync<T>(ulong size, Func<TransactionBuilder, ObjectArgument, Task<T>> register)
    {
        if (ListUseful(size).Count > 0)
        {
            using RateLimitLease turn = await _oneAtATime.AcquireAsync();
            for (int conflicts = 0; conflicts < MaxConflicts && Choose(ListUseful(size), size) is { Count: > 0 } pieces;)
            {
                try
                {
                    // If there are too many small pieces, merge them first in separate transactions.
                    if (pieces.Count > MaxPieces)
                        await account.SubmitAsync(
                            Assemble(pieces[..MaxPieces], SizeOf(pieces[..MaxPieces]), out _), CancellationToken.None);
                    else
                        return await register(Assemble(pieces, size, out ObjectArgument space), space);
                }
                catch (LedgerRefusedException ex) when (IsStalePlan(ex.Reason))
                {
                    conflicts++;
                }
            }
        }

        ReserveSpace purchase = new(size, account.EpochsToReserve(size));
        return await register(new TransactionBuilder().Add(purchase, out ObjectArgument fresh), fresh);
    }

    /// <summary>
    /// Keeps the account's reservations few, because stores see only the first page. It destroys expired ones and joins those with equal
    /// periods. If there are many, it also destroys tiny ones and those that start later. Returns the number that it removed.
    /// </summary>
    public async Task<int> TidyAsync(CancellationToken cancellationToken)
    {
        Epoch now = account.Epoch;
        List<StorageReservation> all = account.ListFirstReservations(TidyLimit);
        var joinedSizes = all.GroupBy(static piece => (piece.Start, piece.End)).ToDictionary(static period => period.Key, SizeOf);
        ILookup<bool, StorageReservation> useless = all.ToLookup(piece => piece.End <= now
            || (all.Count > CrowdedCount && (piece.Start > now || joinedSizes[(piece.Start, piece.End)] < WorthlessBytes)));
        int removed = 0;
        foreach (StorageReservation[] batch in useless[true].Chunk(TransactionLimits.MaxCommands))
            removed += await TrySubmitAsync([.. batch.Select(static piece => new DestroyReservation(piece.Id))], cancellationToken);
        if (all.Count <= MaxPieces)
            return removed;

        IEnumerable<StorageReservation[]> equalPeriods = useless[false].GroupBy(static piece => (piece.Start, piece.End))
            .SelectMany(static period => period.Chunk(TransactionLimits.MaxCommands));
        foreach (StorageReservation[] batch in equalPeriods)
            removed += await TrySubmitAsync([.. batch.Skip(1).Select(piece => new FuseAmount(batch[0].Id, piece.Id))], cancellationToken);
        return removed;
    }

    /// <summary>Returns the number of commands, or 0 if a store has taken one of their reservations first.</summary>
    private async Task<int> TrySubmitAsync(Command[] commands, CancellationToken cancellationToken)
    {
        try
        {
            using RateLimitLease turn = await _oneAtATime.AcquireAsync(1, cancellationToken);
            await account.SubmitAsync(commands, cancellationToken);
            return commands.Length;
        }
        catch (LedgerRefusedException ex) when (IsStalePlan(ex.Reason))
        {
            return 0;
        }
    }

    /// <summary>Lists the pieces for a blob. Joining tiny pieces takes many transactions, so they are used only as a last resort.</summary>
    private List<StorageReservation> ListUseful(ulong size)
    {
        List<StorageReservation> spare = account.ListSpareSpace();
        List<StorageReservation> large = spare.FindAll(piece => piece.Size >= size / MaxUsefulPieces);
        if (large.Count == spare.Count)
            return spare;

        ulong needed = size - Math.Min((ulong)account.UnsoldBytes, size);
        return SizeOf(large) < needed && SizeOf(spare) >= needed ? spare : large;
    }

    /// <summary>Chooses the smallest piece that is large enough, or else the largest pieces until their total is large enough.</summary>
    private static List<StorageReservation> Choose(List<StorageReservation> spare, ulong size)
    {
        if (spare.Where(piece => piece.Size >= size).MinBy(static piece => piece.Size) is { } fitting)
            return [fitting];

        List<StorageReservation> pieces = [];
        foreach (StorageReservation piece in spare.OrderByDescending(static piece => piece.Size))
        {
            if (SizeOf(pieces) < size)
                pieces.Add(piece);
        }

        return pieces;
    }

    /// <summary>
    /// Builds the commands that create one reservation of exactly this size, starting now and lasting as long as possible.
    /// </summary>
    private TransactionBuilder Assemble(List<StorageReservation> pieces, ulong size, out ObjectArgument whole)
    {
        TransactionBuilder commands = new();
        Epoch now = account.Epoch, end = FindEnd(pieces, size, now);
        ulong available = SizeOf(pieces);
        if (available > size)
        {
            // The remainder becomes a new spare reservation.
            pieces[^1] = pieces[^1] with { Size = pieces[^1].Size - (available - size) };
            commands.Add(new SplitBySize(pieces[^1].Id, Kept: pieces[^1].Size));
        }

        // Pieces that end together are extended together, because each purchase is rounded up to whole storage units.
        List<ObjectArgument> parts = [];
        foreach (IGrouping<Epoch, StorageReservation> group in pieces.GroupBy(static piece => piece.End))
        {
            parts.Add(Join(commands, [.. group.Select(piece => DropPast(commands, piece, now))]));
            if (group.Key < end)
                commands.Add(new ReserveSpaceFor(SizeOf(group), group.Key, end), out ObjectArgument later)
                    .Add(new FusePeriods(parts[^1], later));
            else if (group.Key > end)
                commands.Add(new SplitByEpoch(parts[^1], At: end));
        }

        if (available < size)
        {
            commands.Add(new ReserveSpaceFor(size - available, now, end), out ObjectArgument bought);
            parts.Add(bought);
        }

        whole = Join(commands, parts);
        return commands;
    }

    /// <summary>Finds the latest end epoch up to which the missing epochs and bytes can be bought.</summary>
    private Epoch FindEnd(List<StorageReservation> pieces, ulong size, Epoch now)
    {
        uint owned = pieces.Min(static piece => piece.End.Value);
        uint end = Math.Max(owned, now.Value + account.EpochsToReserve(size));
        if (SizeOf(pieces) < size)
            end = Math.Min(end, now.Value + account.EpochsToReserve(size - SizeOf(pieces)));
        return new Epoch(end);
    }

    /// <summary>Trims a reservation to start now, because the ledger joins only reservations that start in the same epoch.</summary>
    private static ObjectArgument DropPast(TransactionBuilder commands, StorageReservation piece, Epoch now)
    {
        if (piece.Start == now)
            return piece.Id;
        commands.Add(new SplitByEpoch(piece.Id, At: now), out ObjectArgument rest).Add(new DestroyReservation(piece.Id));
        return rest;
    }

    private static ObjectArgument Join(TransactionBuilder commands, List<ObjectArgument> parts)
    {
        foreach (ObjectArgument part in parts.Skip(1))
            commands.Add(new FuseAmount(parts[0], part));
        return parts[0];
    }

    private static ulong SizeOf(IEnumerable<StorageReservation> pieces) => pieces.Aggregate(0UL, static (sum, piece) => sum + piece.Size);

    /// <summary>Whether the transaction aborted because another gateway took a piece or the epoch changed.</summary>
    private static bool IsStalePlan(string reason) => reason
        is Reason.EObjectNotFound or Reason.EResourceSize or Reason.EResourceBounds or Reason.EIncompatibleAmount
        or Reason.EIncompatibleEpochs or Reason.EInvalidEpoch or Reason.EInvalidEpochsAhead;
}
