using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Json;
using Walrus.Runtime.Replication.Replica;
using Walrus.Scenario.Tests.Server.Disks;
using Walrus.Scenario.Tests.Server.Recovery;
using Walrus.Scenario.Tests.Server.Serving;
using Walrus.Support.Stores;

namespace Walrus.Scenario.Tests.Server.Growth;

/// <summary>A <c>walrus serve</c> with one bucket. Its network has the production rules, but tests can advance its clock.</summary>
internal sealed class GrowingSite(int disks, int shards) : IAsyncDisposable
{
    // Objects of this size do not wait in the database.
    private const int ObjectBytes = 1_100_000;

    private readonly ConcurrentQueue<int> _acknowledged = [];
    private int _puts;

    public ServedSite Site { get; } = new(disks);

    public HttpClient Gateway => Site.Server.Gateway;

    public SimulatedDisk[] Listed => [.. Site.Disks.All.Except(Site.Removed)];

    public int[] Shards => Site.Server.Services.GetRequiredService<LedgerReplica>()
        .Read(static machine => machine.CurrentCommittee.Members.Select(static member => member.Weight).Order().ToArray());

    public int Objects => _acknowledged.Count;

    public async Task FoundAsync()
    {
        Site.Options["shards"] = $"{shards}";
        await Site.RestartAsync();
        await Site.Root.SendAsync(HttpMethod.Put, "/bucket");
        await PutAsync();
        Site.IsDevelopment = true;
    }

    public async Task PutAsync()
    {
        int seed = Interlocked.Increment(ref _puts);
        await Site.Root.SendAsync(HttpMethod.Put, $"/bucket/{seed}", Bytes.Random(seed, ObjectBytes));
        _acknowledged.Enqueue(seed);
    }

    /// <summary>Reads every acknowledged object from a server with these ports, and compares its bytes.</summary>
    public async Task AssertReadsAsync(ServedSite? server = null)
    {
        foreach (int seed in _acknowledged)
            await AssertReadsAsync(server ?? Site, seed);
    }

    public Task AssertReadsOneAsync(int number) => AssertReadsAsync(Site, _acknowledged.ElementAt(number % Objects));

    /// <summary>Waits until the outlook has an entry of this name that gives an epoch, and returns its text.</summary>
    public async Task<string> WaitForDateAsync(string name)
    {
        string? state = null;
        await Until($"the outlook dates the {name}", async () =>
        {
            await Site.Server.Services.Job("outlook").SettleAsync(CancellationToken.None);
            NetworkStatusBody status = await Gateway.WaitForAsync("the status responds", static _ => true);
            state = status.Outlook?.SingleOrDefault(entry => entry.Name == name)?.State;
            return state?.Contains(" in epoch ", StringComparison.Ordinal) == true;
        }, () => $"{state} {string.Join('\n', Site.Server.Log)}");
        return state!;
    }

    /// <summary>Lets epochs pass until the next committee has its shards, and the former owners have dropped them.</summary>
    public async Task<NetworkStatusBody> SettleAsync(int nodes)
    {
        await DevelopmentControls.AdvanceAsync(Gateway, epochs: 3);
        return await WaitUntilHealthyAsync(nodes);
    }

    public Task<NetworkStatusBody> WaitUntilHealthyAsync(int nodes) => Gateway.WaitForAsync(
        $"{nodes} nodes are healthy",
        status => status.IsSettled() && status.Status == NetworkStatusBody.Healthy && status.Nodes.Count(node => node.Shards > 0) == nodes
            && status.Outlook?.Any(static entry => entry.Kind == "handover") == false);

    public ValueTask DisposeAsync() => Site.DisposeAsync();

    private static async Task AssertReadsAsync(ServedSite server, int seed)
    {
        using HttpClient http = server.CreateClient();
        using HttpRequestMessage request = server.Sign("GET", $"http://localhost:{server.S3Port}/bucket/{seed}");
        using HttpResponseMessage response = await http.SendAsync(request);
        Assert.True(response.IsSuccessStatusCode, response.IsSuccessStatusCode ? null : await response.Content.ReadAsStringAsync());
        Assert.Equal(Bytes.Random(seed, ObjectBytes), await response.Content.ReadAsByteArrayAsync());
    }
}
