using System.Security.Cryptography;
using Npgsql;
using Walrus.Storage.Journals;
using Walrus.Storage.Postgres.Journals;

namespace Walrus.Storage.Postgres.Recovery;

/// <summary>
/// Identifies a journal record by its SHA-256. Each block contains the hash of the one before it, so two journals that have the same record
/// have the same history up to there.
/// </summary>
internal sealed record RecordDigest(long Position, string Hash)
{
    private static readonly string Query =
        $"SELECT position, encode(sha256(bytes), 'hex') FROM \"{new PostgresJournalOptions().Schema}\".record WHERE position = ANY($1)";

    public static RecordDigest Of(JournalRecord record) =>
        new(record.Position, Convert.ToHexStringLower(SHA256.HashData(record.Bytes.Span)));

    /// <summary>Returns the digests of those records that the database's journal has.</summary>
    public static async Task<List<RecordDigest>> ReadAsync(NpgsqlConnection connection, long[] positions)
    {
        List<RecordDigest> digests = [];
        if (positions is [])
            return digests;
        try
        {
            await using NpgsqlCommand command = PostgresSchema.Command(connection, Query, positions);
            await using NpgsqlDataReader row = await command.ExecuteReaderAsync();
            while (await row.ReadAsync())
                digests.Add(new RecordDigest(row.GetInt64(0), row.GetString(1)));
        }
        catch (PostgresException ex) when (ex.SqlState is PostgresErrorCodes.UndefinedTable or PostgresErrorCodes.InvalidSchemaName)
        {
            // The database has no journal.
        }

        return digests;
    }
}
