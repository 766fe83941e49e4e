using Microsoft.Data.Sqlite;

namespace Walrus.Benchmarks.S3;

/// <summary>
/// Measures listing a page of 1000 entries from a bucket with 1000 folders of 1000 keys each, compared with a bucket that has only one page
/// of keys.
/// </summary>
internal static class MillionNames
{
    private const int WarmUp = 60, Rounds = 41;

    // This script fills each bucket with copies of its only object. The object is empty, so the copies reference no stored data.
    private const string Seed = """
        PRAGMA cache_size = -500000;
        BEGIN IMMEDIATE;
        CREATE TEMP TABLE model AS SELECT object.*, iif(name = 'million', 1000000, 1000) AS copies FROM object JOIN bucket ON bucket.id = object.bucket;
        DELETE FROM object;
        WITH RECURSIVE numbers (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM numbers LIMIT 1000000)
        INSERT INTO object (id, bucket, key, modified, size, etag, algorithm, checksum, headers, parts)
        SELECT 1000 + copies + n, bucket, CAST(printf('folder-%03d/file-%03d.jpg', n % 1000, n / 1000) AS BLOB), modified, size, etag, algorithm, checksum, headers, parts
        FROM numbers CROSS JOIN model WHERE n < copies;
        UPDATE state SET last_id = (SELECT max(id) FROM object);
        DELETE FROM change;
        COMMIT;
        """;

    public static async Task MeasureAsync(S3UnderTest s3)
    {
        foreach (string path in new[] { "/million", "/million/model", "/bench/model" })
            await s3.PutAsync(path);
        SqliteConnectionStringBuilder file = new() { DataSource = Path.Combine(s3.Server.Folder, "s3", "names.db"), Pooling = false };
        await using (SqliteConnection database = new(file.ConnectionString))
        {
            await database.OpenAsync();
            await using SqliteCommand seed = new(Seed, database);
            await seed.ExecuteNonQueryAsync();
        }

        await CompareAsync(s3, "from any key", delimiter: "", folderParameter: "start-after");
        await CompareAsync(s3, "prefix", delimiter: "", folderParameter: "prefix");
        await CompareAsync(s3, "prefix and delimiter", delimiter: "/", folderParameter: "prefix");
        await CompareAsync(s3, "1000 common prefixes", delimiter: "/", folderParameter: null);
    }

    private static async Task CompareAsync(S3UnderTest s3, string subject, string delimiter, string? folderParameter)
    {
        Random folders = new(1);
        List<TimeSpan> million = [], thousand = [];
        for (int round = 0; round < WarmUp + Rounds; round++)
        {
            // The small bucket has only one key per folder. To list a full page of objects from it, use a delimiter that does not
            // occur in the keys.
            Dictionary<string, string> query = new()
            {
                ["list-type"] = "2",
                ["encoding-type"] = "url",
                ["delimiter"] = folderParameter is null ? delimiter : delimiter.Replace('/', '|'),
            };
            thousand.Add(await TimePageAsync(s3, "/bench", query));
            query["delimiter"] = delimiter;
            if (folderParameter is not null)
                query[folderParameter] = $"folder-{folders.Next(1000):D3}/";
            million.Add(await TimePageAsync(s3, "/million", query));
        }

        double median = S3Benchmark.MedianMs(million[WarmUp..]);
        S3Benchmark.Print(
            $"page out of a million: {subject}", $"{median:F1} ms",
            $"out of 1000: {S3Benchmark.MedianMs(thousand[WarmUp..]):F1} ms", "≤ 20 ms", median <= 20);
    }

    public static Task<TimeSpan> TimePageAsync(S3UnderTest s3, string bucket, Dictionary<string, string> query) =>
        S3UnderTest.TimeAsync(async () =>
    {
        using HttpResponseMessage answer = await s3.SendAsync(HttpMethod.Get, bucket, query: query);
        if ((await answer.Content.ReadAsByteArrayAsync()).AsSpan().IndexOf("<KeyCount>1000<"u8) < 0)
            throw new InvalidOperationException($"A page of {bucket} does not have 1000 entries.");
    });
}
