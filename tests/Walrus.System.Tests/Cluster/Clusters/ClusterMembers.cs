using System.Data.Common;
using System.Globalization;
using System.Text.Json;
using Microsoft.Data.Sqlite;
using Npgsql;
using StackExchange.Redis;

namespace Walrus.System.Tests.Cluster.Clusters;

/// <summary>An entry in the cluster's membership table.</summary>
/// <param name="SiloPort">The port that the process uses for silo-to-silo traffic.</param>
/// <param name="Generation">The start time of the process. A restarted process is a new member.</param>
/// <param name="IsDead">Whether the other members have declared the process dead.</param>
internal readonly record struct ClusterMember(int SiloPort, int Generation, bool IsDead);

/// <summary>Reads the cluster's membership table directly from its store.</summary>
internal sealed class ClusterMembers(Membership membership, string cluster, string connection) : IAsyncDisposable
{
    private const int Dead = 6;
    private const string Select = "SELECT port, generation, status FROM silo";

    private readonly Lazy<Task<ConnectionMultiplexer>> _redis = new(() => ConnectionMultiplexer.ConnectAsync(connection));
    private readonly Lazy<NpgsqlDataSource> _postgres = new(() => NpgsqlDataSource.Create(connection));

    public Task<IReadOnlyList<ClusterMember>> ReadAsync() => membership switch
    {
        Membership.Redis => ReadRedisAsync(),
        Membership.Sqlite => ReadSqliteAsync(),
        _ => ReadPostgresAsync(),
    };

    public async ValueTask DisposeAsync()
    {
        if (_redis.IsValueCreated)
            await (await _redis.Value).DisposeAsync();
        if (_postgres.IsValueCreated)
            await _postgres.Value.DisposeAsync();
    }

    private async Task<IReadOnlyList<ClusterMember>> ReadPostgresAsync()
    {
        await using NpgsqlCommand select = _postgres.Value.CreateCommand(Select);
        return await ReadAsync(select);
    }

    private async Task<IReadOnlyList<ClusterMember>> ReadSqliteAsync()
    {
        // Pooling is disabled so that the file is closed after use and the folder can be deleted.
        await using SqliteConnection file = new(connection + ";Pooling=False");
        await file.OpenAsync();
        await using SqliteCommand select = new(Select, file);
        return await ReadAsync(select);
    }

    private static async Task<IReadOnlyList<ClusterMember>> ReadAsync(DbCommand select)
    {
        await using DbDataReader rows = await select.ExecuteReaderAsync();
        List<ClusterMember> members = [];
        while (await rows.ReadAsync())
            members.Add(new ClusterMember(rows.GetInt32(0), rows.GetInt32(1), rows.GetInt32(2) == Dead));
        return members;
    }

    /// <summary>
    /// Reads the Redis hash, which has a JSON entry for each <c>IP:PORT@GENERATION</c> address and one for the table version.
    /// </summary>
    private async Task<IReadOnlyList<ClusterMember>> ReadRedisAsync()
    {
        HashEntry[] entries = await (await _redis.Value).GetDatabase().HashGetAllAsync($"{cluster}/members/{cluster}");
        List<ClusterMember> members = [];
        foreach (HashEntry entry in entries)
        {
            string[] address = entry.Name.ToString().Split(':', '@');
            if (address is not [_, { } port, { } generation])
                continue;
            using JsonDocument json = JsonDocument.Parse(entry.Value.ToString());
            bool isDead = json.RootElement.GetProperty("Status") is { ValueKind: JsonValueKind.Number } number
                ? number.GetInt32() == Dead
                : json.RootElement.GetProperty("Status").GetString() == nameof(Dead);
            members.Add(new ClusterMember(
                int.Parse(port, CultureInfo.InvariantCulture), int.Parse(generation, CultureInfo.InvariantCulture), isDead));
        }

        return members;
    }
}
