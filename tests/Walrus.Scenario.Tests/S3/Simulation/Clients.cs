using System.Collections.Concurrent;
using System.Collections.Immutable;
using Walrus.Client.S3;

namespace Walrus.Scenario.Tests.S3.Simulation;

/// <summary>
/// Simulates S3 clients that change objects in batches. After each batch, <see cref="SettleAsync"/> checks the bucket listings. Every
/// acknowledged change must be visible. A failed change may or may not be visible.
/// </summary>
internal sealed class Clients(int seed, Site site, Requests requests, Timeline timeline)
{
    private const int DefaultClients = 8;

    private readonly Random _random = new(seed);
    private readonly ConcurrentQueue<Change> _acknowledged = [];
    private readonly ConcurrentQueue<(Change Change, string Cause)> _failed = [];
    private int _number;

    /// <summary>Whether requests may end without a response, because the server is being killed.</summary>
    public bool ExpectsKill { get; set; }

    private sealed record Change(Func<Task> Send, ObjectVersion? Adds = null, ObjectVersion? Removes = null, ObjectVersion? Locks = null);

    public Task PutAsync(Step.Put step) =>
        PutAsync(step.Bucket, Enumerable.Repeat(step.Bytes, step.Count).Select(Vary), step.Clients, step.IsLocked);

    public Task PutAsync(string bucket, IEnumerable<int> lengths, int clients, bool isLocked = false)
    {
        return SendAsync(lengths.Select(Put), clients);

        Change Put(int length)
        {
            ObjectVersion version = new(bucket, NewKey(), new Payload(_number, length)) { MayBeLocked = isLocked };
            return new Change(() => requests.PutAsync(version), Adds: version, Locks: isLocked ? version : null);
        }
    }

    public async Task FillAsync(Step.Fill step)
    {
        S3StatusBody status = await site.GetStatusAsync();
        long room = status.Buckets.Single(bucket => bucket.Name == step.Bucket).Encoding switch
        {
            "compact" => status.Room!.CompactBytes,
            "balanced" => status.Room!.BalancedBytes!.Value,
            _ => status.Room!.FullBytes,
        };
        await PutAsync(new Step.Put(step.Bucket, Count: (int)(room * step.Percent / 100 / step.Bytes) + 1, step.Bytes, step.Clients));
    }

    public Task OverwriteAsync(Step.Overwrite step) => SendAsync(Pick(step.Bucket, step.Percent).Select(old =>
    {
        ObjectVersion version = new(old.Bucket, old.Key, new Payload(++_number, Vary(old.Payload.Length)));
        return new Change(() => requests.PutAsync(version), Adds: version, Removes: old.Bucket == Layout.Vault ? null : old);
    }));

    public Task CopyAsync(Step.Copy step) => SendAsync(Pick(step.Bucket, step.Percent).Select(source =>
    {
        ObjectVersion copy = new(step.Target, NewKey(), source.Payload);
        return new Change(() => requests.CopyAsync(source, copy), Adds: copy);
    }));

    public Task LockAsync(Step.Lock step)
    {
        List<ObjectVersion> versions = [.. Pick(Layout.Vault, step.Percent).Except(timeline.Now.Locked)];
        versions.ForEach(static version => version.MayBeLocked = true);
        return SendAsync(versions.Select(version => new Change(() => requests.LockAsync(version), Locks: version)), clients: 16);
    }

    public Task DeleteAsync(Step.Delete step) => DeleteAsync(Pick(step.Bucket, step.Percent));

    public Task DeleteAsync(IEnumerable<ObjectVersion> versions) =>
        SendAsync(versions.Select(version => new Change(() => requests.DeleteAsync(version), Removes: version)));

    /// <summary>Checks the bucket listings, adds them to the timeline, and returns a summary of the last batch's responses.</summary>
    public async Task<string> SettleAsync()
    {
        Moment before = timeline.Now;
        Change[] sent = [.. _acknowledged, .. _failed.Select(static failure => failure.Change)];
        Assert.False(before.Locked.Overlaps(Removed(_acknowledged)), "A locked version was deleted.");
        ImmutableHashSet<ObjectVersion> listed = await requests.ListAsync(
            required: before.Listed.Union(Added(_acknowledged)).Except(Removed(sent)),
            allowed: before.Listed.Union(Added(sent)).Except(Removed(_acknowledged)));
        foreach (Change overwrite in sent.Where(static change => change is { Adds: not null, Removes: not null }))
            Assert.True(listed.Overlaps([overwrite.Adds!, overwrite.Removes!]), $"A failed overwrite has deleted {overwrite.Removes}.");

        IEnumerable<ObjectVersion> locked = _acknowledged.Select(static change => change.Locks).OfType<ObjectVersion>();
        timeline.Add(new Moment(site.Now, listed, before.Lost.Intersect(listed), before.Locked.Union(locked)));
        string refusals = _failed.IsEmpty ? "" : $", {_failed.Count} failed ({_failed.First().Cause})";
        string outcome = $"{_acknowledged.Count} acknowledged{refusals}";
        _acknowledged.Clear();
        _failed.Clear();
        return outcome;
    }

    private static IEnumerable<ObjectVersion> Added(IEnumerable<Change> changes) =>
        changes.Select(static change => change.Adds).OfType<ObjectVersion>();

    private static IEnumerable<ObjectVersion> Removed(IEnumerable<Change> changes) =>
        changes.Select(static change => change.Removes).OfType<ObjectVersion>();

    /// <summary>
    /// Sends the given changes to the server, and stops at the first failure. A server that is out of space may refuse any change except a
    /// deletion.
    /// </summary>
    private Task SendAsync(IEnumerable<Change> changes, int clients = DefaultClients) => Parallel.ForEachAsync(
        changes.ToList().TakeWhile(_ => _failed.IsEmpty),
        new ParallelOptions { MaxDegreeOfParallelism = clients },
        async (change, _) =>
        {
            bool isDeletion = change is { Adds: null, Removes: not null };
            try
            {
                await change.Send();
                _acknowledged.Enqueue(change);
            }
            catch (S3ClientException ex) when (ex.Code == "AccessDenied" && isDeletion)
            {
                Assert.True(change.Removes!.MayBeLocked, $"{change.Removes} has no lock, but cannot be deleted.");
            }
            catch (S3ClientException ex) when (ex.Code is "QuotaExceeded" or "SlowDown" or "LockNotEnforced" && !isDeletion)
            {
                _failed.Enqueue((change, ex.Message));
            }
            catch (S3ClientException ex) when (ex.Code is null && ExpectsKill)
            {
                _failed.Enqueue((change, "no response"));
            }
        });

    private ObjectVersion[] Pick(string bucket, int percent)
    {
        ObjectVersion[] versions =
        [
            .. from version in timeline.Now.Intact
               where version.Bucket == bucket
               orderby version.Key, version.Payload.Seed
               select version,
        ];
        _random.Shuffle(versions);
        return versions[..((versions.Length * percent + 99) / 100)];
    }

    private string NewKey() => $"{++_number:00000}";

    private int Vary(int length) => _random.Next(length * 4 / 5, length * 6 / 5);
}
