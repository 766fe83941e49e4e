using System.Data.Common;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Hosting.Options;
using Walrus.Hosting.Parts;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Jobs;
using Walrus.Runtime.Operations.Time;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.Storage.Postgres;

namespace Walrus.Hosting.Health;

/// <summary>
/// Finds out what the PostgreSQL databases of the ledger and of S3 would survive, and reports a standby that is gone. It also reports a
/// refused login, because the open sessions would not be replaced after a restart.
/// </summary>
internal sealed class StandbyMonitor(
    ServerOptions options, HealthRegistry health, NetworkClock clock, ISqlEngine? names = null, S3Setup? s3 = null) : IJob
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(5);

    private readonly Database[] _databases = [.. ListDatabases(options, hasS3: names is not null)];
    private volatile DatabaseBody[] _found = [];

    public JobOptions Options { get; } = new("database_standby") { NeedsLedger = false, StartsAtOnce = true };

    public TimeSpan Period => TimeSpan.FromSeconds(5);

    public static void AddIfUsed(IServiceCollection services, ServerOptions options)
    {
        if (!ListDatabases(options, options.Roles.HasFlag(ServerRoles.S3)).Any())
            return;
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<StandbyMonitor>(provider, options));
        services.AddJob<StandbyMonitor>();
        services.AddSingleton(static provider => new DatabaseReport(provider.GetRequiredService<StandbyMonitor>().Describe));
    }

    public DatabaseBody[] Describe() => _found;

    public async Task<StepResult> StepAsync(CancellationToken cancellationToken)
    {
        DatabaseBody?[] answers = await Task.WhenAll(_databases.Select(database => AskAsync(database, cancellationToken)));
        _found = [.. answers.OfType<DatabaseBody>()];
        s3?.LacksStandby = _found.Any(static found => found is { HasNames: true, Standby: DatabaseBody.None or DatabaseBody.Lost });
        health.Report(Problems.DatabaseStandbyLost, _found.Where(static found => found.IsTroubled()).Select(Explain).FirstOrDefault());
        health.Report(Problems.DatabaseLoginRefused, _databases.Select(FindRefusal).OfType<string>().FirstOrDefault());
        foreach (Database database in _databases)
            database.Memory.Save();
        return StepResult.Done;
    }

    private static IEnumerable<Database> ListDatabases(ServerOptions options, bool hasS3)
    {
        string? ledger = options is { Journal: StorageKind.Postgres, Ledger: null } ? options.PostgresConnection : null;
        string? s3 = hasS3 && options is not { Journal: StorageKind.Memory, Ledger: null } ? S3Parts.PostgresOf(options) : null;
        return
            from connection in new[] { ledger, s3 }.OfType<string>().Distinct()
            let name = connection == options.PostgresConnection ? ServerOptions.PostgresName : ServerOptions.S3Name
            let memory = new StandbyMemory(options.PostgresStandby, options.Data?.HadStandby(name))
            select new Database(name, connection, HasLedger: connection == ledger, HasNames: connection == s3, memory);
    }

    private static string? FindRefusal(Database database)
    {
        using PostgresPool pool = PostgresPool.Acquire(database.Connection);
        return pool.Refusal;
    }

    private static string Explain(DatabaseBody database) => database.Standby == DatabaseBody.Waiting
        ? $"The database {database.Name} waits for synchronous standbys, but too few are connected, so writes stop. Start a standby."
        : $"The database {database.Name} had a synchronous standby, and now confirms commits without one. Bring it back. "
            + "If this is intended, start every process with --postgres-standby none.";

    private async Task<DatabaseBody?> AskAsync(Database database, CancellationToken cancellationToken)
    {
        try
        {
            using PostgresPool pool = PostgresPool.Acquire(database.Connection);
            PostgresReplication found =
                await pool.QueryAsync(PostgresReplication.ReadAsync, AnswerLimit, clock.Underlying, cancellationToken);
            DateTimeOffset? snapshot =
                database.HasNames ? await FindSnapshotAsync(names!).WaitAsync(AnswerLimit, clock.Underlying, cancellationToken) : null;
            return new DatabaseBody(
                database.Name, database.Memory.Judge(found), database.HasLedger, database.HasNames,
                clock.GetUtcNow() - snapshot is { } age ? Math.Max(0, (long)age.TotalSeconds) : null,
                found.Standbys?.Select(static one => new StandbyBody(one.Name, one.IsSynchronous, one.BytesBehind)).ToArray());
        }
        catch (Exception ex) when (ex is DbException or TimeoutException)
        {
            // The ledger and S3 report outages. The last result is kept until the outage ends.
            return Array.Find(_found, found => found.Name == database.Name);
        }
    }

    private static async Task<DateTimeOffset?> FindSnapshotAsync(ISqlEngine names)
    {
        try
        {
            await using SqlSession db = await names.BeginAsync(SessionKind.OneQuery);
            return (await SnapshotState.ReadAsync(db)).Taken;
        }
        catch (PostgresException ex) when (ex.SqlState == PostgresErrorCodes.UndefinedTable)
        {
            // S3 has not created its tables yet.
            return null;
        }
    }

    private sealed record Database(string Name, string Connection, bool HasLedger, bool HasNames, StandbyMemory Memory);
}
