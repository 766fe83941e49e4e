using System.Collections.Immutable;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Networks;
using Walrus.Storage.Bookmarks;

namespace Walrus.Runtime.Replication.Following;

/// <summary>
/// Decides when nodes may delete data if other operators order the ledger. The committee must have signed the block, and enough time must
/// have passed on this machine's clock. Otherwise, an orderer could stall and then publish ten backdated epochs at once. This class records
/// the time of the last confirmation in each epoch c. It treats epoch E as early until E − c − 1 epoch durations have passed since that
/// time.
/// </summary>
/// <param name="note">Persists the confirmation times across restarts.</param>
/// <param name="genesis">Provides the epoch duration.</param>
/// <param name="time">The machine's clock, without the network's offset.</param>
internal sealed class LedgerRetention(ILedgerBookmark note, Genesis genesis, TimeProvider time) : IDisposable
{
    private const long MaxSlackMs = 60_000;

    private readonly SemaphoreSlim _writing = new(1, 1);
    private volatile ImmutableDictionary<uint, long>? _confirmedMs;
    private ulong _signedHeight;

    /// <summary>Whether every epoch is treated as on time. This is for development networks.</summary>
    public bool FollowsAnyClock { get; init; }

    /// <summary>The height of the newest checkpoint that this process has verified.</summary>
    public ulong SignedHeight { get => Volatile.Read(ref _signedHeight); set => Volatile.Write(ref _signedHeight, value); }

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>
    /// Returns whether a blob that expired at the start of this epoch must still be kept and served. Returns true until the times have been
    /// loaded.
    /// </summary>
    public bool IsEarly(Epoch epoch) => !FollowsAnyClock && (_confirmedMs?.Any(entry => NowMs < DueMs(entry, epoch.Value)) ?? true);

    /// <summary>Returns whether data that expired at this block and epoch may be deleted now.</summary>
    public bool Allows(ulong height, Epoch epoch) => height <= SignedHeight && !IsEarly(epoch);

    /// <summary>Loads the confirmation times from earlier runs, unless they are already loaded.</summary>
    public Task LoadAsync() => _confirmedMs is null ? UpdateAsync(epoch: null) : Task.CompletedTask;

    /// <summary>Records a confirmation durably. The time is rounded up, so that one write covers up to a minute.</summary>
    public Task RecordConfirmationAsync(Epoch epoch) => FollowsAnyClock || IsRecorded(epoch) ? Task.CompletedTask : UpdateAsync(epoch);

    public void Dispose() => _writing.Dispose();

    private bool IsRecorded(Epoch epoch) => _confirmedMs?.GetValueOrDefault(epoch.Value) >= NowMs;

    /// <summary>
    /// Returns the earliest time at which an epoch may start, based on the time of one storage confirmation. The genesis limits how many
    /// epochs a blob can be paid for, so old confirmations stop having an effect.
    /// </summary>
    private long DueMs(KeyValuePair<uint, long> confirmed, uint end) => end <= confirmed.Key
        ? 0
        : confirmed.Value + Math.Min(end - confirmed.Key - 1, genesis.MaxEpochsAhead) * (long)genesis.EpochDurationMs;

    private async Task UpdateAsync(Epoch? epoch)
    {
        await _writing.WaitAsync();
        try
        {
            _confirmedMs ??= Parse(await note.ReadAsync() ?? default);
            if (epoch is not { } now || IsRecorded(now))
                return;
            long slack = Math.Min(MaxSlackMs, (long)genesis.EpochDurationMs / 20);
            var counting = _confirmedMs.Where(entry => DueMs(entry, uint.MaxValue) > NowMs);
            var times = counting.ToImmutableDictionary().SetItem(now.Value, NowMs + slack);
            BcsWriter writer = new();
            writer.Vector(times, static (w, entry) =>
            {
                w.U32(entry.Key);
                w.U64((ulong)entry.Value);
            });
            await note.WriteAsync(writer.ToArray());
            _confirmedMs = times;
        }
        finally
        {
            _writing.Release();
        }
    }

    private static ImmutableDictionary<uint, long> Parse(ReadOnlyMemory<byte> bytes)
    {
        BcsReader reader = new(bytes.Span);
        return bytes.IsEmpty
            ? []
            : reader.Vector(static (ref BcsReader r) => KeyValuePair.Create(r.U32(), (long)r.U64())).ToImmutableDictionary();
    }
}
