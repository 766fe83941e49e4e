using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;

namespace Walrus.Scenario.Tests.Server.Operators;

[Suite(Suite.Operators)]
public sealed class MoveCampaign
{
    [Fact]
    public async Task The_peers_option_resumes_the_ledger_and_lets_an_operator_join_after_all_founders_move()
    {
        await using HostedOperators network = new();
        await network.FoundAsync(operators: 4, epoch: "1h");
        HostedOperator[] founders = network.All;
        var (blob, bytes) = await founders[0].StoreAsync();
        await Task.WhenAll(founders.Select(static each => each.StopAsync()));

        Array.ForEach(founders, static each => each.NodeUrl = new Uri($"https://127.0.0.1:{FreePorts.Take()}"));
        string peers = string.Join(',', founders.Select(static each => $"{each.Name}={each.NodeUrl}"));
        await Task.WhenAll(founders.Select(each => each.StartAsync("--peers", peers, "--public-url", $"{each.NodeUrl}")));
        await Until("the ledger has the new addresses", () => founders[0].Ledger.Read(machine =>
            machine.Nodes().Select(static node => new Uri(node.Url)).ToHashSet().SetEquals(founders.Select(static each => each.NodeUrl))));

        HostedOperator newcomer = network.Add();
        await newcomer.InitAsync();
        await newcomer.StartAsync("--peers", $"{founders[2].Name}={founders[2].NodeUrl}");
        ulong height = founders[0].Height;
        await Until("the new operator has caught up", () => newcomer.Height >= height && !newcomer.Ledger.MayBeOutdated);
        Assert.Equal(bytes, await newcomer.ReadAsync(blob));
    }

    [Fact]
    public async Task A_blob_and_a_bucket_can_be_copied_from_a_network_without_a_quorum_to_a_new_one()
    {
        await using HostedOperators old = new(), fresh = new();
        old.Add().HasS3 = fresh.Add().HasS3 = true;
        await old.FoundAsync(operators: 4, epoch: "1h");
        S3Probe oldS3 = new(old.All[0].Data);
        Dictionary<string, string> files = new() { ["large"] = RandomNumberGenerator.GetHexString(300_000), ["small"] = "a few bytes" };
        await PutBucketAsync(oldS3, files);
        var (blob, bytes) = await old.All[0].StoreAsync();
        await Task.WhenAll(old.All[2..].Select(static each => each.WipeAsync()));
        await fresh.FoundAsync(operators: 4, epoch: "1h");

        byte[] saved = await old.All[0].ReadAsync(blob);
        StoredBlob carried = await new WalrusTestClient(fresh.All[0].Server.Gateway).StoreAsync(saved);

        Assert.Equal(blob, carried.BlobId);
        Assert.Equal(bytes, await fresh.All[1].ReadAsync(blob));

        S3Probe freshS3 = new(fresh.All[0].Data);
        await PutBucketAsync(freshS3, await GetBucketAsync(oldS3));
        Assert.Equal(files, await GetBucketAsync(freshS3));
    }

    private static async Task PutBucketAsync(S3Probe s3, Dictionary<string, string> files)
    {
        await s3.SendAsync(HttpMethod.Put, "/bucket");
        foreach ((string name, string text) in files)
            await s3.SendAsync(HttpMethod.Put, $"/bucket/{name}", Encoding.ASCII.GetBytes(text));
    }

    private static async Task<Dictionary<string, string>> GetBucketAsync(S3Probe s3)
    {
        XElement listing = XElement.Parse(await s3.SendAsync(HttpMethod.Get, "/bucket"));
        Dictionary<string, string> files = [];
        foreach (XElement key in listing.Descendants(listing.Name.Namespace + "Key"))
            files[key.Value] = await s3.SendAsync(HttpMethod.Get, $"/bucket/{key.Value}");
        return files;
    }
}
