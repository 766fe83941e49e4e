using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Authentication;
using Walrus.Gateway.Payments;
using Walrus.Storage.Postgres;
using Walrus.Storage.Postgres.Journals;

namespace Walrus.Hosting.Gateway;

/// <summary>
/// The tables in which a cluster's gateways record spent tokens and vouchers. They are created at their first use, so a cluster that has
/// neither tokens nor a read price never touches them.
/// </summary>
internal sealed class SharedSpending(string connectionString) : ISpentTokens, IChannelUses, IDisposable
{
    private const string Tokens = "walrus_cluster.spent_token", Channels = "walrus_cluster.channel_use";

    // IF NOT EXISTS would require permission to create schemas, even if an administrator has already created this one.
    private const string Create = $"""
        SELECT pg_advisory_xact_lock(hashtextextended('walrus cluster', 0));
        DO 'BEGIN IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = ''walrus_cluster'')
            THEN CREATE SCHEMA walrus_cluster; END IF; END';
        CREATE TABLE IF NOT EXISTS {Tokens} (name text PRIMARY KEY, kept_until bigint NOT NULL);
        CREATE TABLE IF NOT EXISTS {Channels} (channel text PRIMARY KEY, covered bigint NOT NULL, delivered bigint NOT NULL)
        """;

    private readonly PostgresPool _pool = PostgresPool.Acquire(connectionString);

    /// <summary>Registers the shared records, or without a database only the local record of tokens.</summary>
    public static void AddTo(IServiceCollection services, string? database, string? tokenFolder)
    {
        if (database is null)
        {
            services.AddSingleton<ISpentTokens>(new LocalSpentTokens(tokenFolder));
            return;
        }

        services.AddSingleton<ISpentTokens>(_ => new SharedSpending(database));
        services.AddSingleton<IChannelUses>(_ => new SharedSpending(database));
    }

    public Task<bool> TryAddAsync(string name, long keptUntil) =>
        ChangeAsync($"INSERT INTO {Tokens} VALUES ($1, $2) ON CONFLICT DO NOTHING", name, keptUntil);

    public Task SweepAsync(long now) => ChangeAsync($"DELETE FROM {Tokens} WHERE kept_until < $1", now);

    public Task<ChannelUse> ReadAsync(ObjectId channel) => RunAsync(
        $"SELECT covered, delivered FROM {Channels} WHERE channel = $1", [$"{channel}"],
        static async command =>
        {
            await using NpgsqlDataReader row = await command.ExecuteReaderAsync();
            return await row.ReadAsync() ? new ChannelUse((ulong)row.GetInt64(0), (ulong)row.GetInt64(1)) : default;
        });

    public Task<bool> TryReplaceAsync(ObjectId channel, ChannelUse seen, ChannelUse next) => ChangeAsync(
        $"""
        INSERT INTO {Channels} AS known VALUES ($1, $2, $3)
        ON CONFLICT (channel) DO UPDATE SET covered = $2, delivered = $3 WHERE known.covered = $4
        """,
        $"{channel}", (long)next.CoveredBytes, (long)next.DeliveredBytes, (long)seen.CoveredBytes);

    public Task DeleteAsync(ObjectId channel) => ChangeAsync($"DELETE FROM {Channels} WHERE channel = $1", $"{channel}");

    public void Dispose() => _pool.Dispose();

    /// <summary>Returns whether the statement has changed a row.</summary>
    private Task<bool> ChangeAsync(string sql, params object[] values) =>
        RunAsync(sql, values, static async command => await command.ExecuteNonQueryAsync() > 0);

    private async Task<T> RunAsync<T>(string sql, object[] values, Func<NpgsqlCommand, Task<T>> run)
    {
        try
        {
            await using NpgsqlConnection connection = await _pool.Source.OpenConnectionAsync();
            await using NpgsqlCommand command = PostgresSchema.Command(connection, sql, values);
            try
            {
                return await run(command);
            }
            catch (PostgresException ex) when (ex.SqlState == PostgresErrorCodes.UndefinedTable)
            {
                await using NpgsqlCommand create = new(Create, connection);
                await create.ExecuteNonQueryAsync();
                return await run(command);
            }
        }
        catch (Exception ex) when (ex is NpgsqlException or TimeoutException or System.Net.Sockets.SocketException)
        {
            throw new IOException($"The cluster's database cannot be used: {_pool.Explain(ex)}", ex);
        }
    }
}
