using System.Data.Common;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Storage.Journals;

namespace Walrus.S3.Catalog;

/// <summary>
/// Frees the space of packed lone files in PostgreSQL. Autovacuum starts too seldom and works too slowly for a stream of them, so their
/// table would grow by gigabytes.
/// </summary>
internal sealed class ExtentVacuum(ISqlEngine engine) : IWakingJob
{
    public const long BytesBetweenRuns = 128 << 20;

    private readonly AppendSignal _isDue = new();
    private long _packedBytes;

    public JobOptions Options { get; } = new("s3_vacuum");

    public Task NextWakeUp() => _isDue.Next;

    public bool IsOutage(Exception failure) => failure is DbException { IsTransient: true };

    public void CountPacked(long bytes)
    {
        if (Interlocked.Add(ref _packedBytes, bytes) >= BytesBetweenRuns)
            _isDue.Set();
    }

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        long packed = Interlocked.Read(ref _packedBytes);
        if (packed < BytesBetweenRuns)
            return StepResult.Done;

        await ((PostgresEngine)engine).VacuumExtentsAsync(cancellationToken);
        Interlocked.Add(ref _packedBytes, -packed);
        return StepResult.Done;
    }
}
