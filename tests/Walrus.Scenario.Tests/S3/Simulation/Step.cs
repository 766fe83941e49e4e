namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>
/// A client action, an operator action or a check. Some steps affect only a percentage of the object versions in a bucket. Those versions
/// are picked at random.
/// </summary>
internal abstract record Step
{
    /// <summary>Stores new objects, and stops early if one is rejected. Objects from concurrent clients may share a blob.</summary>
    internal sealed record Put(string Bucket, int Count, int Bytes, int Clients, bool IsLocked = false) : Step;

    /// <summary>Fills a percentage of the reported free space with new objects. The percentage may exceed 100.</summary>
    internal sealed record Fill(string Bucket, int Percent, int Bytes, int Clients) : Step;

    internal sealed record Overwrite(string Bucket, int Percent) : Step;

    internal sealed record Copy(string Bucket, int Percent, string Target) : Step;

    internal sealed record Lock(int Percent) : Step;

    internal sealed record Delete(string Bucket, int Percent) : Step;

    internal sealed record SwitchEncoding(string Bucket) : Step;

    internal sealed record Wait(int Minutes) : Step;

    internal sealed record WaitDays(int Days) : Step;

    internal sealed record StopNode(int Index) : Step;

    internal sealed record StartNode : Step;

    internal sealed record Restart : Step;

    /// <summary>Kills the server once the ledger has grown by <c>Blocks</c> blocks, while clients write and maintenance runs.</summary>
    internal sealed record Kill(Step During, int Blocks) : Step;

    internal sealed record Snapshot : Step;

    internal sealed record BackUp(int? HoldDays) : Step;

    internal sealed record ReleaseHold : Step;

    /// <summary>Deletes the database without taking a final snapshot, and runs <c>walrus s3 restore</c>.</summary>
    internal sealed record RestoreSnapshot : Step;

    internal sealed record RestoreArchive(int Number, bool WithLedger, bool WithNames) : Step;

    internal sealed record CheckReads : Step;

    internal sealed record CheckSpace : Step;

    internal sealed record CheckIdle : Step;
}
