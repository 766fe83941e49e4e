using Microsoft.Data.Sqlite;
using Walrus.Network.Support.Server;

namespace Walrus.Scenario.Tests.Server;

/// <summary>Tests the state that actors store in <c>grains.db</c>.</summary>
public sealed class ActorStateTests
{
    [Fact]
    public async Task Blobs_store_no_grain_state_and_rows_from_older_releases_are_ignored()
    {
        using TemporaryFolder data = new();
        ServerPorts ports = ServerPorts.Find();
        byte[] bytes = [.. Enumerable.Range(0, 1000).Select(static i => (byte)i)];
        StoredBlob stored = await StoreAsync(bytes, ports, data, "--nodes", "4", "--shards", "7");
        using SqliteConnection rows = new($"Data Source={Path.Combine(data.Path, "grains.db")};Pooling=False");
        await rows.OpenAsync();
        Assert.Equal(["node"], await ReadTypesAsync(rows));

        using (SqliteCommand leave = rows.CreateCommand())
        {
            leave.CommandText = "INSERT INTO grain_state (service_id, grain_type, key_n0, key_n1, key_text, payload, version) "
                + "SELECT service_id, 'blob', key_n0, key_n1, $blob, '{\"$type\":\"Walrus.Grains.Blobs.BlobCheckpoint, "
                + "Walrus.Grains\"}', 2 FROM grain_state LIMIT 1";
            leave.Parameters.AddWithValue("$blob", stored.BlobId.ToString());
            Assert.Equal(1, await leave.ExecuteNonQueryAsync());
        }

        Assert.Equal(stored.BlobId, (await StoreAsync(bytes, ports, data)).BlobId);
    }

    private static async Task<StoredBlob> StoreAsync(byte[] bytes, ServerPorts ports, TemporaryFolder data, params string[] more)
    {
        await using HostedServer server = await HostedServer.StartAsync(ports, data.Path, more);
        StoredBlob stored = await new WalrusTestClient(server.Gateway).StoreAsync(bytes);
        await server.StopAsync();
        return stored;
    }

    private static async Task<List<string>> ReadTypesAsync(SqliteConnection rows)
    {
        using SqliteCommand query = rows.CreateCommand();
        query.CommandText = "SELECT DISTINCT grain_type FROM grain_state ORDER BY grain_type";
        using SqliteDataReader reader = await query.ExecuteReaderAsync();
        List<string> types = [];
        while (await reader.ReadAsync())
            types.Add(reader.GetString(0));
        return types;
    }
}
