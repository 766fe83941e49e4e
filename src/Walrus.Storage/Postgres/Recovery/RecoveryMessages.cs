using System.Text.Json.Serialization;
using Walrus.Core.Bcs;
using Walrus.Ledger.Blocks;
using Walrus.Ledger.Founding;
using Walrus.Storage.Journals;

namespace Walrus.Storage.Postgres.Recovery;

/// <summary>The phases of a recovery, in their order. The command may be killed in any of them.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<RecoveryPhase>))]
internal enum RecoveryPhase
{
    /// <summary>Hosts append their records to the journal. No process orders the ledger, serves S3 or starts.</summary>
    Copying,

    /// <summary>Running processes stop and wait, so that none keeps a view of the cluster that is newer than the database's.</summary>
    Stopping,

    /// <summary>All processes start, and the first one with S3 recovers the names. This no longer needs the command.</summary>
    Starting,
    Done,
}

/// <summary>The current or last recovery of a database.</summary>
/// <param name="Date">Identifies the recovery. It is later than every earlier restore or recovery that a host knows.</param>
/// <param name="Marks">What the S3 processes knew to be committed.</param>
internal sealed record RecoveryState(RecoveryPhase Phase, DateTimeOffset Date, string[] Marks, RecoveryOutcome Report)
{
    /// <summary>Whether S3 keeps the database's names even if the last snapshot is newer.</summary>
    public bool KeepsNames { get; init; }

    [JsonIgnore]
    public bool HoldsProcesses => Phase is RecoveryPhase.Copying or RecoveryPhase.Stopping;

    /// <summary>Whether an S3 process has answered. Otherwise the recovery stays in its phase Starting until one starts.</summary>
    [JsonIgnore]
    public bool HasNames => Marks is not [];
}

/// <summary>Asks every host to describe itself.</summary>
/// <param name="Proof">Shows that the caller has the cluster's secret.</param>
/// <param name="Positions">The records whose digests are wanted.</param>
/// <param name="Appender">The run that must first append its records to the journal, or null.</param>
internal sealed record HostCall(string Id, string Proof, long[] Positions, string? Appender)
{
    public static string Prove(string id, ClusterSecret? secret) => Convert.ToHexStringLower(secret?.Derive($"recovery/{id}") ?? []);
}

/// <summary>Journal records that a host has on a disk or in memory.</summary>
/// <param name="Block">The header of the last block among them, in BCS.</param>
internal sealed record HeldRecords(long From, long End, byte[] Block)
{
    /// <summary>Where a pruned copy continues after record 0. Release 1.6 does not state it.</summary>
    public long First { get; init; }

    public bool Has(long position) => position >= From && position < End && (position == 0 || position >= First);

    /// <summary>Whether a journal with this head ends before their signed snapshot, and so must continue with that.</summary>
    public bool Replace(long head) => First > ILedgerJournal.Whole && head <= First;

    /// <summary>Whether they can extend a journal. They must share a record with it, which shows that the histories are the same.</summary>
    public bool Extend(long head) => End > head && (From == 0 || From < head);
}

/// <summary>A process's answer to a <see cref="HostCall"/>.</summary>
/// <param name="Run">Distinguishes processes with the same name. It changes when the process starts again.</param>
internal sealed record HostAnswer(string Call, string Run, string Host)
{
    /// <summary>Whether the process serves its roles. Otherwise it waits to start.</summary>
    public bool IsRunning { get; init; }

    /// <summary>Why the process needs a recovery, or null if it does not.</summary>
    public string? Loss { get; init; }

    /// <summary>Why the process could not append its records, or cannot recover S3's names.</summary>
    public string? Failure { get; init; }

    /// <summary>Why the process cannot tell whether S3's names are complete, or null.</summary>
    public string? Doubt { get; init; }

    /// <summary>The storage nodes that the process hosts.</summary>
    public required string[] Nodes { get; init; }

    /// <summary>The storage nodes and S3 processes that the cluster has, as far as this process knows.</summary>
    public required string[] Members { get; init; }

    /// <summary>Whether the database is where this process keeps the ledger.</summary>
    public bool UsesJournal { get; init; }

    public required HeldRecords[] Records { get; init; }

    public required RecordDigest[] Digests { get; init; }

    /// <summary>The header of the last block that the process has executed, in BCS.</summary>
    public byte[]? Followed { get; init; }

    /// <summary>What S3 knows to be committed, or null if the process has no S3.</summary>
    public string? Mark { get; init; }

    /// <summary>The genesis and the imported keys, encrypted with the cluster's secret.</summary>
    public byte[]? Founding { get; init; }

    /// <summary>The latest date in the process's files, which the recovery's date must exceed.</summary>
    public DateTimeOffset LatestDate { get; init; }

    public BlockHeader? FindFollowed() => Followed is null ? null : BcsFormat.FromBytes<BlockHeader>(Followed);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(RecoveryState))]
[JsonSerializable(typeof(HostCall))]
[JsonSerializable(typeof(HostAnswer))]
internal sealed partial class RecoveryJson : JsonSerializerContext;
