using System.Data;
using System.Net;
using Npgsql;
using Walrus.Core.Bcs;
using Walrus.Ledger.Journals;
using Walrus.Ledger.Networks;
using Walrus.Storage.Postgres.Journals;

namespace Walrus.Storage.Postgres.Clusters;

/// <summary>The details of a storage node that its host has announced to the cluster.</summary>
/// <param name="Name">The node's name, from which its keys are derived.</param>
/// <param name="Url">The URL at which the node is reachable.</param>
/// <param name="Address">The address that the node's process uses for cluster traffic.</param>
/// <param name="Capacity">The node's capacity in encoded bytes.</param>
internal sealed record AnnouncedNode(string Name, Uri Url, IPAddress Address, long Capacity)
{
    /// <summary>
    /// Whether the node was announced in the last few seconds. Hosts renew announcements only until the cluster is founded.
    /// </summary>
    public bool IsWaiting { get; init; }

    /// <summary>Distinguishes hosts with different secrets, without revealing the secrets.</summary>
    public string Fingerprint { get; init; } = "";
}

/// <summary>One transaction on a cluster's tables. It holds a lock, which serializes hosts that start at the same time.</summary>
internal sealed class ClusterTables(NpgsqlConnection connection, CancellationToken cancellationToken)
{
    private const int Version = 1;

    // With the timeout, a process that freezes while holding the lock blocks the others for only a few seconds.
    private const string Lock = """
        SET LOCAL idle_in_transaction_session_timeout = '15s';
        SELECT pg_advisory_xact_lock(hashtextextended('walrus cluster', 0))
        """;

    // to_regclass would answer from the session's cache, which is not refreshed after waiting for an advisory lock.
    private const string IsMissing =
        "SELECT NOT EXISTS (SELECT FROM pg_tables WHERE schemaname = 'walrus_cluster' AND tablename = 'format')";

    private static readonly string Create = $"""
        CREATE SCHEMA IF NOT EXISTS walrus_cluster;
        CREATE TABLE walrus_cluster.format (version integer NOT NULL);
        CREATE TABLE walrus_cluster.founding (single boolean PRIMARY KEY DEFAULT true CHECK (single), sealed bytea NOT NULL);
        CREATE TABLE walrus_cluster.node (
            name text PRIMARY KEY, url text NOT NULL, address text NOT NULL, capacity bigint NOT NULL,
            fingerprint text NOT NULL, announced timestamptz NOT NULL);
        INSERT INTO walrus_cluster.format VALUES ({Version})
        """;

    /// <summary>Waits for the lock, and creates the tables if they are missing.</summary>
    public async Task LockAsync()
    {
        await ExecuteAsync(Lock);
        if (await ExecuteAsync(IsMissing) is true)
            await ExecuteAsync(Create);
        if (await ExecuteAsync("SELECT version FROM walrus_cluster.format") is not Version and var found)
        {
            throw new ClusterException(
                $"The cluster's tables have format {found}, but this release knows only format {Version}.", "Install the newer release.");
        }
    }

    public async Task<byte[]?> ReadFoundingAsync() => await ExecuteAsync("SELECT sealed FROM walrus_cluster.founding") as byte[];

    public Task WriteFoundingAsync(byte[] box) => ExecuteAsync(
        "INSERT INTO walrus_cluster.founding (sealed) VALUES ($1) ON CONFLICT (single) DO UPDATE SET sealed = excluded.sealed", box);

    /// <summary>Reads all announced nodes in natural order, so that node-2 comes before node-10.</summary>
    public async Task<List<AnnouncedNode>> ReadNodesAsync()
    {
        await using NpgsqlCommand command = PostgresSchema.Command(connection, """
            SELECT name, url, address, capacity, fingerprint, announced > clock_timestamp() - interval '10 seconds' AS is_waiting
            FROM walrus_cluster.node ORDER BY length(name), name COLLATE "C"
            """);
        await using NpgsqlDataReader row = await command.ExecuteReaderAsync(cancellationToken);
        List<AnnouncedNode> nodes = [];
        while (await row.ReadAsync(cancellationToken))
        {
            IPAddress address = IPAddress.Parse(row.GetString("address"));
            nodes.Add(new AnnouncedNode(row.GetString("name"), new Uri(row.GetString("url")), address, row.GetInt64("capacity"))
            {
                Fingerprint = row.GetString("fingerprint"),
                IsWaiting = row.GetBoolean("is_waiting"),
            });
        }

        return nodes;
    }

    public Task WriteNodeAsync(AnnouncedNode node) => ExecuteAsync(
        """
        INSERT INTO walrus_cluster.node VALUES ($1, $2, $3, $4, $5, clock_timestamp())
        ON CONFLICT (name) DO UPDATE SET (url, address, capacity, fingerprint, announced) = ($2, $3, $4, $5, clock_timestamp())
        """,
        node.Name, node.Url.ToString(), node.Address.ToString(), node.Capacity, node.Fingerprint);

    /// <summary>Reads the genesis from the ledger's journal. Returns null if this database has no journal.</summary>
    public async Task<Genesis?> ReadLedgerGenesisAsync()
    {
        PostgresSchema journal = new(new PostgresJournalOptions().Schema);
        if (await ExecuteAsync(journal.Exists) is not true)
            return null;
        byte[]? first = await ExecuteAsync($"SELECT bytes FROM \"{journal.Name}\".record WHERE position = 0") as byte[];
        return first is not null && BcsFormat.FromBytes<JournalEntry>(first) is JournalEntry.Founding founding ? founding.Genesis : null;
    }

    private async Task<object?> ExecuteAsync(string sql, params object[] values)
    {
        await using NpgsqlCommand command = PostgresSchema.Command(connection, sql, values);
        return await command.ExecuteScalarAsync(cancellationToken);
    }
}
