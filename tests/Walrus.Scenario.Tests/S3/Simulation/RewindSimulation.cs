using System.Collections.Immutable;
using System.Xml.Linq;
using Walrus.Client.S3;
using Walrus.Network.Support.S3;

namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>
/// Changes a bucket with undo at random, and rewinds it to random earlier moments while the server merges, converts, is killed and fills
/// up. After each rewind the bucket must equal the model at that moment, and a second rewind must undo the first.
/// </summary>
internal sealed class RewindSimulation(int seed, Site site)
{
    private const string Bucket = "journal", Filler = "filler";

    // More keys than one step of a rewind changes, so that a kill can interrupt it.
    private const int ManyKeys = 230;

    private static readonly string[] Prefixes = ["a/", "b/"];

    private readonly Random _random = new(seed);
    private readonly List<string> _history = [];
    private readonly List<(DateTimeOffset Time, ImmutableDictionary<string, Entry> Objects)> _moments = [];
    private ImmutableDictionary<string, Entry> _objects = ImmutableDictionary<string, Entry>.Empty;
    private int _uploads;
    private string _encoding = "compact";

    private sealed record Entry(Payload Payload, string ContentType, string Note);

    /// <summary>Runs one seed, and returns a log of its steps. See <see cref="Site"/> for the database.</summary>
    public static async Task<string> RunAsync(int seed, string? database = null)
    {
        await using Site site = new(new Layout(Shards: 10, NodeMiB: 24, InlineKiB: 4, VaultEncoding: "full"), database);
        RewindSimulation simulation = new(seed, site);
        if (await Record.ExceptionAsync(simulation.RunAsync) is { } failure)
            Assert.Fail(string.Join('\n', [$"Seed {seed} has failed: {failure}", .. simulation._history, .. site.Log]));
        return string.Join('\n', simulation._history);
    }

    private async Task RunAsync()
    {
        await site.StartAsync();
        await site.S3.CreateBucketAsync(Bucket, isPublic: false, default, "compact", undo: TimeSpan.FromDays(7));
        await site.S3.CreateBucketAsync(Filler, isPublic: false, default, "full");
        await MarkAsync();
        Func<Task>[] rounds = [MergeAsync, ConvertAsync, KillAsync, FillAsync];
        _random.Shuffle(rounds);
        foreach (Func<Task> round in rounds)
        {
            for (int batch = 0; batch < 3; batch++)
                await ChangeAsync();
            _history.Add(round.Method.Name);
            await round();
        }
    }

    private async Task MergeAsync()
    {
        for (int upload = 0; upload < 20; upload++)
            await PutAsync($"a/small {upload}", length: 8000);
        await MarkAsync();
        await ChangeAsync();
        await site.WaitAsync(TimeSpan.FromMinutes(80));
        await RewindAndUndoAsync();
    }

    private async Task ConvertAsync()
    {
        _encoding = Encodings.After(_encoding);
        await site.S3.SetEncodingAsync(Bucket, _encoding, default);
        Task converting = site.WaitAsync(TimeSpan.FromMinutes(80));
        await RewindAndUndoAsync();
        await converting;
        await RewindAndUndoAsync();
    }

    private async Task KillAsync()
    {
        (DateTimeOffset time, ImmutableDictionary<string, Entry> then) = PickMoment();
        for (int key = 0; key < ManyKeys; key++)
            await PutAsync($"many/{key}", length: 0);
        ImmutableDictionary<string, Entry> before = await MarkAsync();
        await site.StopAsync(withSnapshot: false);
        S3RewindBody first;
        await using (ServerProcessHandle process = await site.First.StartProcessAsync())
        {
            first = await site.First.S3.ApplyRewindAsync(Bucket, await site.First.S3.PlanAsync(Bucket, time), default);
            Assert.False(first.IsComplete);
            await process.KillAsync();
        }

        await site.StartAsync();
        await RewindAsync(time, then);
        await RewindAsync(first.Began, before);
        await RewindAsync(time, then);
    }

    private async Task FillAsync()
    {
        List<string> stored = [];
        foreach (int length in new[] { 1_000_000, 100_000 })
        {
            while (await TryFillAsync($"{stored.Count}", length))
                stored.Add($"{stored.Count}");
        }

        await RewindAndUndoAsync();
        await site.S3.TakeSnapshotAsync(default);
        foreach (string key in stored)
            await site.S3.DeleteObjectAsync(Filler, key, default);
        await site.WaitAsync(TimeSpan.FromMinutes(80));
    }

    private async Task<bool> TryFillAsync(string key, int length)
    {
        try
        {
            await SendAsync(new S3Call(HttpMethod.Put, Filler, key) { Body = new byte[length] });
            return true;
        }
        catch (S3ClientException exception) when (exception.Code is "QuotaExceeded" or "SlowDown")
        {
            return false;
        }
    }

    private async Task ChangeAsync()
    {
        for (int change = 0; change < 8; change++)
        {
            string key = $"{Prefixes[_random.Next(Prefixes.Length)]}{_random.Next(8)}";
            if (_random.Next(3) > 0)
            {
                await PutAsync(key, _random.GetItems([0, 2000, 12_000, 12_000, 90_000], 1)[0]);
                continue;
            }

            await site.S3.DeleteObjectAsync(Bucket, key, default);
            _objects = _objects.Remove(key);
        }

        await MarkAsync();
    }

    private async Task PutAsync(string key, int length)
    {
        Entry entry = new(new Payload(++_uploads, length), $"text/x-{_random.Next(2)}", $"{_random.Next(2)}");
        await SendAsync(new S3Call(HttpMethod.Put, Bucket, key)
        {
            Body = entry.Payload.ToBytes(),
            Headers = { ["content-type"] = entry.ContentType, ["x-amz-meta-note"] = entry.Note },
        });
        _objects = _objects.SetItem(key, entry);
    }

    private async Task<ImmutableDictionary<string, Entry>> MarkAsync()
    {
        _moments.Add((await site.First.S3.MarkAsync(Bucket), _objects));
        return _objects;
    }

    private (DateTimeOffset, ImmutableDictionary<string, Entry>) PickMoment() => _moments[_random.Next(_moments.Count - 1)];

    private async Task RewindAndUndoAsync()
    {
        ImmutableDictionary<string, Entry> before = _objects;
        (DateTimeOffset time, ImmutableDictionary<string, Entry> then) = PickMoment();
        S3RewindBody first = await RewindAsync(time, then);
        await RewindAsync(first.Began, before);
        (time, then) = PickMoment();
        await RewindAsync(time, then, Prefixes[_random.Next(Prefixes.Length)]);
    }

    private async Task<S3RewindBody> RewindAsync(DateTimeOffset time, ImmutableDictionary<string, Entry> then, string prefix = "")
    {
        S3RewindBody plan = await site.S3.PlanAsync(Bucket, time, prefix), done = await site.S3.FinishAsync(Bucket, plan);
        _history.Add($"  {done}");
        Assert.Equal(plan, done);
        _objects = _objects.RemoveRange(_objects.Keys.Where(IsInRange)).AddRange(then.Where(entry => IsInRange(entry.Key)));
        await CheckAsync();
        await MarkAsync();
        return done;

        bool IsInRange(string key) => key.StartsWith(prefix, StringComparison.Ordinal);
    }

    private async Task CheckAsync()
    {
        XElement listing = await site.S3.CallAsync(new S3Call(HttpMethod.Get, Bucket), "ListBucketResult", default);
        Assert.Equal(
            _objects.Keys.Order(StringComparer.Ordinal),
            listing.Descendants(listing.Name.Namespace + "Key").Select(static key => key.Value));
        await Parallel.ForEachAsync(_objects, async (expected, _) =>
        {
            (Payload payload, string contentType, string note) = expected.Value;
            (byte[] body, Dictionary<string, string> headers) = await SendAsync(new S3Call(HttpMethod.Get, Bucket, expected.Key));
            Assert.True(body.AsSpan().SequenceEqual(payload.ToBytes()), $"'{expected.Key}' has other bytes.");
            Assert.Equal((payload.ETag, contentType, note), (headers["etag"], headers["content-type"], headers["x-amz-meta-note"]));
        });
    }

    private Task<S3Answer> SendAsync(S3Call call) => site.S3.CallAsync(call with { Timeout = Site.Patience }, CancellationToken.None);
}
