using System.Security.Cryptography;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.S3.Catalog;
using Walrus.Testing;

namespace Walrus.Scenario.Tests.S3.Content;

/// <summary>Tests that no request which stores little or no content can use up the reserve with rows of the catalog.</summary>
public sealed class RowRoomTests(Networks networks)
{
    // This many requests would add several times the reserve of 1 MB.
    private const int Attempts = 400;

    // Writing this many long rows again takes more than twice the reserve.
    private const int LongObjects = 60;

    [Fact]
    public async Task Deleting_keys_that_never_existed_leaves_room_for_a_rewind_and_for_real_deletions()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: 12_000_000);
        (TestBucket root, TestBucket application, DateTimeOffset good) = await FillAsync(network);

        for (int request = 0; request < 3; request++)
        {
            string entries = string.Concat(Enumerable.Range(0, 1000).Select(static _ => $"<Object><Key>{Noise(900)}</Key></Object>"));
            Reply reply = await application.SendAsync("POST ?delete", $"<Delete>{entries}</Delete>".ToUtf8());
            Assert.Equal(1000, reply.Is("200").All("Deleted").Length);
        }

        for (int request = 0; request < Attempts; request++)
            await application.DeleteAsync(Noise(1000));

        Assert.DoesNotContain("x-amz-delete-marker", (await application.SendAsync($"DELETE {Noise(1000)}")).Is("204").Headers);
        await AssertRootCanRewindAsync(root, application, good);
    }

    [Theory]
    [InlineData("uploads")]
    [InlineData("empty objects")]
    [InlineData("copies")]
    [InlineData("tags")]
    [InlineData("buckets")]
    public async Task A_key_is_refused_before_its_rows_take_the_reserve(string rows)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: 12_000_000);
        (TestBucket root, TestBucket application, DateTimeOffset good) = await FillAsync(network, rows == "tags" ? Attempts : 0);

        Reply reply;
        int sent = 0;
        do
            reply = await GrowAsync(application, rows, sent);
        while (reply.Status < 300 && ++sent < Attempts);

        reply.Is("403 QuotaExceeded");
        (await root.SendAsync("PUT ?tagging", DescribeTags())).Is("204");
        await AssertRootCanRewindAsync(root, application, good);
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("tags")]
    [InlineData("overwrites")]
    public async Task A_key_can_delete_its_long_rows_on_a_full_server_and_leaves_room_for_a_rewind(string change)
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: 12_000_000);
        (TestBucket root, TestBucket application, DateTimeOffset good) = await FillAsync(network, longRows: LongObjects);

        for (int number = 0; number < LongObjects && change != "nothing"; number++)
        {
            Reply reply = change == "tags"
                ? await application.SendAsync($"PUT long {number}?tagging", DescribeTags())
                : await application.SendAsync($"PUT long {number}", []);
            if (reply.Status != 200)
                reply.Is("403 QuotaExceeded");
        }

        for (int number = 0; number < LongObjects; number++)
            await application.DeleteAsync($"long {number}");

        await AssertRootCanRewindAsync(root, application, good);
    }

    [Fact]
    public async Task Long_rows_for_which_no_room_was_left_are_hidden_only_as_far_as_the_reserve_allows()
    {
        await using WalrusNetwork network = await networks.StartAsync(Database.Sqlite, nodeCapacity: 12_000_000);
        TestBucket root = await TestBucket.CreateAsync(network), application = await root.WithKeyAsync(new());
        await PutLongRowsAsync(application, LongObjects);
        await root.CreateClient().TakeSnapshotAsync(default);
        await UploadUntilRefusedAsync(application);
        await network.S3.SetUndoAsync(root.Name, TimeSpan.FromDays(1));

        Reply reply;
        int deleted = 0;
        do
            reply = await application.SendAsync($"DELETE long {deleted}");
        while (reply.Status == 204 && ++deleted < LongObjects);

        reply.Is("503 SlowDown");
        await root.DeleteAsync($"long {deleted}");
        await application.DeleteAsync("filler 0");
        await root.CreateClient().TakeSnapshotAsync(default);
    }

    private static async Task PutLongRowsAsync(TestBucket application, int count)
    {
        for (int number = 0; number < count; number++)
        {
            (await application.SendAsync($"PUT long {number}", [], $"x-amz-meta-noise: {Noise(7000)}")).Is("200");
            (await application.SendAsync($"PUT long {number}?tagging", DescribeTags())).Is("200");
        }
    }

    private static async Task UploadUntilRefusedAsync(TestBucket application)
    {
        Reply reply;
        int number = 0;
        do
            reply = await application.SendAsync($"PUT filler {number++}", TestBucket.Bytes(100_000));
        while (reply.Status == 200);
        reply.Is("403 QuotaExceeded");
    }

    private static async Task<Reply> GrowAsync(TestBucket application, string rows, int number)
    {
        string metadata = $"x-amz-meta-noise: {Noise(7000)}";
        return rows switch
        {
            "uploads" => await application.SendAsync($"POST {number}?uploads", headers: metadata),
            "empty objects" => await application.SendAsync($"PUT {number}", [], metadata),
            "copies" => await application.SendAsync(
                $"PUT {number}", [], $"{metadata}|x-amz-metadata-directive: REPLACE|x-amz-copy-source: {application.Name}/good"),
            "tags" => await application.SendAsync($"PUT empty {number}?tagging", DescribeTags()),
            _ => await application.SendAsync($"PUT /bucket-{number}") is { Status: not 200 } refusal
                ? refusal
                : await application.SendAsync($"PUT /bucket-{number}?tagging", DescribeTags()),
        };
    }

    private static async Task<(TestBucket Root, TestBucket Application, DateTimeOffset Good)> FillAsync(
        WalrusNetwork network, int emptyObjects = 0, int longRows = 0)
    {
        TestBucket root = await TestBucket.CreateAsync(network), application = await root.WithKeyAsync(new());
        await network.S3.SetUndoAsync(root.Name, TimeSpan.FromDays(1));
        await root.PutAsync("good", [1]);
        await Task.WhenAll(Enumerable.Range(0, emptyObjects).Select(number => root.PutAsync($"empty {number}", [])));
        await PutLongRowsAsync(application, longRows);
        if (longRows > 0)
            await root.CreateClient().TakeSnapshotAsync(default);
        DateTimeOffset good = await root.CreateClient().MarkAsync(root.Name);
        await UploadUntilRefusedAsync(application);
        return (root, application, good);
    }

    private static async Task AssertRootCanRewindAsync(TestBucket root, TestBucket application, DateTimeOffset good)
    {
        await application.DeleteAsync("good");
        (await root.SendAsync("GET good")).Is("404 NoSuchKey");

        S3Client s3 = root.CreateClient();
        await s3.RewindAsync(root.Name, good, prefix: "good");
        await s3.TakeSnapshotAsync(default);

        await root.AssertHoldsAsync("good", [1]);
    }

    private static byte[] DescribeTags()
    {
        IEnumerable<string> tags =
            Enumerable.Range(0, 10).Select(static _ => $"<Tag><Key>{Noise(128)}</Key><Value>{Noise(256)}</Value></Tag>");
        return $"<Tagging><TagSet>{string.Concat(tags)}</TagSet></Tagging>".ToUtf8();
    }

    private static string Noise(int length) => RandomNumberGenerator.GetHexString(length);
}
