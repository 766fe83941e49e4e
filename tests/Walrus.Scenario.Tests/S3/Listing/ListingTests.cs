using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.Support.Listing;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Listing;

public sealed class ListingTests(Networks networks)
{
    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task Random_listings_match_a_sorted_list_model(Database database)
    {
        await using WalrusNetwork network = await networks.StartAsync(database);
        TestBucket bucket = await TestBucket.CreateAsync(network);
        ListingModel model = new(count: 1500);
        await SeedAsync(bucket, model.Keys);
        await model.CompareAsync(async query => (await bucket.GetAsync(query)).Text, maxPage: 40);
    }

    [Fact]
    public async Task Listing_with_max_keys_zero_is_not_truncated()
    {
        TestBucket bucket = await networks.CreateBucketAsync();
        await bucket.PutAsync("key", []);

        Reply page = await bucket.GetAsync("?list-type=2&max-keys=0");

        Assert.Equal(["false", "0"], page.All("IsTruncated").Concat(page.All("KeyCount")));
    }

    private static async Task SeedAsync(TestBucket bucket, string[] keys)
    {
        CatalogDatabase names = bucket.Service<CatalogDatabase>();
        long id = (await names.ReadAsync(db => db.GetBucketAsync(bucket.Name))).Id;
        string quote = bucket.Service<ISqlEngine>() is SqliteEngine ? "x'" : @"'\x";
        await names.WriteAsync(db => db.RunScriptAsync(
            $"INSERT INTO object (id, bucket, key, modified, size, etag, algorithm, checksum, headers, parts) VALUES " + string.Join(
            ',',
            keys.Select((key, index) =>
                $"({1_000_000 + index}, {id}, {quote}{Convert.ToHexString(key.ToUtf8())}', 0, 0, '', 'MD5', '', '', {quote}')"))),
            CancellationToken.None);
    }
}
