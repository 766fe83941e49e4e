using System.Net;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;
using Walrus.Testing;
using static Walrus.Network.Support.S3.Keys;

namespace Walrus.Scenario.Tests.S3.Access;

/// <summary>Tests that requests, presigned URLs and event listeners work only while their access key is valid.</summary>
public sealed class KeyLifetimeTests(Networks networks)
{
    [Fact]
    public async Task An_expired_key_and_its_forms_stop_working()
    {
        TestBucket root = await networks.CreateBucketAsync();
        TestBucket lasting = await root.WithKeyAsync(new(Expires: DateTimeOffset.UtcNow.AddHours(1)));
        TestBucket ending = await root.WithKeyAsync(new(Expires: DateTimeOffset.UtcNow.AddSeconds(5)));

        await Until("the key has expired", async () => (await ending.SendAsync("GET ")).Status == 403);

        Assert.Contains("expired at", (await ending.SendAsync("GET missing")).Is("403 AccessDenied").Text, StringComparison.Ordinal);
        (await ending.PostFormAsync(new() { ["key"] = "key" }, [1])).Is("403 AccessDenied");
        (await lasting.PostFormAsync(new() { ["key"] = "key" }, [1])).Is("204");
    }

    [Fact]
    public async Task A_listener_with_a_declared_key_gets_the_events_that_its_policy_allows()
    {
        S3KeyOrder declared = new("app", "app-id", "app-secret", Policy: Policy(Statement("Allow", "ListBucket", "arn:aws:s3:::shown")));
        await using WalrusNetwork network =
            await WalrusNetwork.StartAsync(new() { Nodes = 4, Shards = 10, S3Settings = new() { Keys = [declared] } });
        TestBucket shown = await TestBucket.CreateAsync(network, "shown"), hidden = await TestBucket.CreateAsync(network, "hidden");
        using HttpClient http = new(network.S3.CreateHandler());
        using StreamReader events = await ListenAsync(http, declared, "/");

        await hidden.PutAsync("first", [1]);
        await shown.PutAsync("second", [1]);

        Assert.Contains("\"second\"", await ReadEventAsync(events), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_listener_ends_when_another_key_takes_the_id_of_its_key()
    {
        TestBucket root = await networks.CreateBucketAsync();
        S3KeyOrder order = new(AccessKey: $"{root.Name}-app", SecretKey: "leaked-secret");
        await root.WithKeyAsync(order);
        using HttpClient http = new(root.Network.S3.CreateHandler());
        using StreamReader events = await ListenAsync(http, order, $"/{root.Name}");

        await root.DeleteAsync($"/_walrus/keys/{order.AccessKey}");
        await root.WithKeyAsync(order with { SecretKey = "another-secret" });
        await root.PutAsync("key", [1]);

        Assert.Null(await ReadEventAsync(events));
    }

    private static async Task<StreamReader> ListenAsync(HttpClient http, S3KeyOrder key, string path)
    {
        S3Signer signer = new(new Uri("http://localhost"), key.AccessKey!, key.SecretKey!, TimeProvider.System);
        HttpRequestMessage request = signer.CreateRequest(HttpMethod.Get, path, new() { ["events"] = "s3:ObjectCreated:*" });
        HttpResponseMessage response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        return new StreamReader(await response.Content.ReadAsStreamAsync());
    }

    /// <summary>Returns the next line that is not a keep-alive, or null if the listener has ended.</summary>
    private static async Task<string?> ReadEventAsync(StreamReader events)
    {
        using CancellationTokenSource limit = new(TimeSpan.FromMinutes(1));
        while (await events.ReadLineAsync(limit.Token) is { } line)
        {
            if (line.Contains("eventName", StringComparison.Ordinal))
                return line;
        }

        return null;
    }
}
