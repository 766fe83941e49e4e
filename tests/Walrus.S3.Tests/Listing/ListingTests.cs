using System.Net;
using Walrus.S3.Buckets;
using Walrus.S3.Names;
using Walrus.S3.Objects;
using Walrus.Testing;

namespace Walrus.S3.Tests.Listing;

public sealed class ListingTests(Networks networks)
{
    // The last two sort the other way round in UTF-16.
    private static readonly string[] Letters = ["a", "b", "/", "/", ".", "0", " ", "+", "%", "\u0001", "é", "\uFF5E", "🦭"];
    private static readonly Comparer<byte[]> ByBytes = Comparer<byte[]>.Create(static (left, right) => left.AsSpan().SequenceCompareTo(right));

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public Task Random_listings_equal_a_sorted_list(Database database) => CompareAsync(database, count: 1500, maxPage: 40);

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks)), Trait("Category", "Campaign")]
    public Task Random_listings_of_a_million_keys_equal_a_sorted_list(Database database) => CompareAsync(database, count: 1_000_000, maxPage: 1100);

    [Fact]
    public async Task A_page_of_no_keys_is_not_truncated()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("key", []);

        Reply page = await bucket.GetAsync("?list-type=2&max-keys=0");

        Assert.Equal(["false", "0"], page.All("IsTruncated").Concat(page.All("KeyCount")));
    }

    private async Task CompareAsync(Database database, int count, int maxPage)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        Random random = new(count);
        string[] keys = [.. Enumerable.Range(0, int.MaxValue).Select(_ => Draw(1, 9)).Distinct().Take(count).OrderBy(SqlRows.ToUtf8, ByBytes)];
        await SeedAsync(bucket, keys);

        for (int round = 0; round < 100; round++)
        {
            (bool isV2, string prefix, string delimiter) = (round % 2 == 0, Draw(0, 2), Draw(0, 2));
            string marker = random.Next(3) == 0 ? "" : random.Next(4) == 0 ? Draw(1, 2) : prefix + Draw(0, 2);
            using IEnumerator<string> expected = keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal))
                .SkipWhile(key => ByBytes.Compare(key.ToUtf8(), marker.ToUtf8()) <= 0)
                .Select(key => delimiter != "" && key.IndexOf(delimiter, prefix.Length, StringComparison.Ordinal) is >= 0 and var at ? key[..(at + delimiter.Length)] : key)
                .Distinct().Where(name => isV2 || name != marker).GetEnumerator();
            string query = $"?encoding-type=url&prefix={Uri.EscapeDataString(prefix)}&delimiter={Uri.EscapeDataString(delimiter)}"
                + (isV2 ? $"&list-type=2&start-after={Uri.EscapeDataString(marker)}&continuation-token=" : "&marker=");

            (string position, bool hasMore) = (isV2 ? "" : Uri.EscapeDataString(marker), expected.MoveNext());
            for (int pages = 0; pages == 0 || (hasMore && pages < 4); pages++)
            {
                (int size, List<string> names) = (random.Next(1, maxPage), []);
                for (; hasMore && names.Count < Math.Min(size, 1000); hasMore = expected.MoveNext())
                    names.Add(expected.Current);

                Reply page = await bucket.GetAsync($"{query}{position}&max-keys={size}");
                Assert.Equal(names.Where(name => !IsPrefix(name)), page.All("Key").Select(WebUtility.UrlDecode));
                Assert.Equal(names.Where(IsPrefix), page.All("CommonPrefixes").Select(WebUtility.UrlDecode));
                Assert.Equal(hasMore, bool.Parse(page.All("IsTruncated")[0]));
                position = hasMore ? page.All(isV2 ? "NextContinuationToken" : delimiter == "" ? "Key" : "NextMarker")[^1] : "";
            }

            bool IsPrefix(string name) => delimiter != "" && name[prefix.Length..].Contains(delimiter, StringComparison.Ordinal);
        }

        string Draw(int min, int max) => string.Concat(random.GetItems(Letters, random.Next(min, max + 1)));
    }

    private static async Task SeedAsync(TestBucket bucket, string[] keys)
    {
        NameDatabase names = bucket.Service<NameDatabase>();
        long id = (await names.ReadAsync(db => db.GetBucketAsync(bucket.Name))).Id;
        string quote = bucket.Service<ISqlEngine>() is SqliteEngine ? "x'" : @"'\x";
        foreach (string[] chunk in keys.Chunk(10_000))
        {
            await names.WriteAsync(db => db.RunScriptAsync($"INSERT INTO object (id, bucket, {ObjectTable.SummaryColumns}, headers, parts) VALUES " + string.Join(
                ',', chunk.Select(key => $"({db.NewId()}, {id}, {quote}{Convert.ToHexString(key.ToUtf8())}', 0, 0, '', 'MD5', '', '', {quote}')"))));
        }
    }
}
