namespace Walrus.Storage.Postgres.Recovery;

/// <summary>
/// Answers for one process whether the cluster's database has gone back, and how far its recovery has come. The guards of the ledger and of
/// S3's catalog enter what they find, and the process's watch enters what the <see cref="RecoveryBoard"/> says. Everything else only asks.
/// </summary>
/// <param name="atStart">The last recovery that the process knew of when it started, or null.</param>
internal sealed class DatabaseStatus(RecoveryState? atStart = null)
{
    /// <summary>A sentence that says what the journal lacked at the last check, or null if it lacked nothing.</summary>
    public string? LedgerLoss { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>A sentence that says what S3's catalog lacked at the last transaction, or null if it lacked nothing.</summary>
    public string? CatalogLoss { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Everything that the database is known to lack, or null.</summary>
    public string? Loss => string.Join(' ', new[] { LedgerLoss, CatalogLoss }.OfType<string>()) is [_, ..] loss ? loss : null;

    /// <summary>Whether a recovery has begun since this process started. The process must then write nothing.</summary>
    public bool IsPaused { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Whether the ledger has gone back or is being recovered. S3's catalog may then have gone back too.</summary>
    public bool IsLedgerInDoubt => IsPaused || LedgerLoss is not null;

    /// <summary>Whether the process is stopping for a recovery, and must then start again.</summary>
    public bool MustRestart { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The recovery for which S3 has yet to recover its catalog, or null.</summary>
    public RecoveryState? PendingRecovery { get; set; } = atStart is { Phase: RecoveryPhase.Starting } ? atStart : null;

    /// <summary>Why the last attempt to recover S3's catalog has failed, or null.</summary>
    public string? RecoveryFailure { get; set; }

    /// <summary>Enters the state that the board has now. Only a recovery that is later than the start pauses the process.</summary>
    public void Follow(RecoveryState? state) => IsPaused = state is not null && !(state.Date <= atStart?.Date);
}
