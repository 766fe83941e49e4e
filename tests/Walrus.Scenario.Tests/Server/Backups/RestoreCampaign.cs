using System.Globalization;
using System.Net;
using System.Text;
using Walrus.Client.S3;

namespace Walrus.Scenario.Tests.Server.Backups;

/// <summary>
/// Randomly mixes uploads, overwrites, deletes and every setting that moves data with backups, restores and restarts, over 120 epochs on a
/// network with little capacity. Every key must be readable, unless the restore does not guarantee it and <c>walrus s3 verify</c> reports
/// it. <c>WALRUS_TEST_SEEDS=4,5</c> chooses other seeds.
/// </summary>
[Suite(Suite.Backups)]
public sealed class RestoreCampaign(ITestOutputHelper output) : IAsyncDisposable
{
    private const int Epochs = 120, KeysPerBucket = 12;

    private static readonly string[] Buckets = ["private", "public", "closing", "locking"];

    private readonly BackupNetwork _network = new();
    private readonly List<(string File, Dictionary<string, Content> Objects)> _backups = [];
    private Dictionary<string, Content> _objects = [];
    private Random _random = null!;
    private int _epochs, _backupsTaken, _restores, _named;
    private long _bytesStored;

    public static TheoryData<int> Seeds => [.. (Environment.GetEnvironmentVariable("WALRUS_TEST_SEEDS") ?? "1,2,3").Split(',')
        .Select(static seed => int.Parse(seed, CultureInfo.InvariantCulture))];

    /// <summary>One stored version of an object. It must stay readable until it is deleted or an earlier backup is restored.</summary>
    private sealed class Content(byte[] bytes)
    {
        public byte[] Bytes => bytes;

        public bool IsPromised { get; set; } = true;
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task Every_key_is_readable_or_reported_by_verify(int seed)
    {
        _random = new Random(seed);
        await FoundAsync();
        for (int round = 0; round < 12; round++)
            await WriteAsync();
        await AdvanceEpochsAsync();
        await BackUpAsync();
        while (_epochs < Epochs)
        {
            await (_random.Next(100) switch
            {
                < 32 => WriteAsync(),
                < 46 => ChangeSettingAsync(),
                < 60 => AdvanceMinutesAsync(),
                < 80 => AdvanceEpochsAsync(),
                < 88 => BackUpAsync(),
                < 91 => RestartAsync(),
                _ => RestoreAsync(),
            });
        }

        await CheckAsync();
        output.WriteLine($"{_bytesStored:N0} bytes stored, {_backupsTaken} backups, {_restores} restores, {_named} findings");
    }

    public ValueTask DisposeAsync() => _network.DisposeAsync();

    private async Task FoundAsync()
    {
        string genesis = _network.PathOf("genesis.bin");
        IEnumerable<string> nodes = Enumerable.Range(_network.Ports.NodeBase, 4)
            .SelectMany(static port => new[] { "--node-url", $"http://127.0.0.1:{port}" });
        CommandRun founded = await HostedCommand.RunAsync(
        [
            "genesis", "--out", genesis, "--keys", Path.Combine(_network.Data, "keys"), "--n-shards", "10", "--epoch", "1d",
            "--capacity", "60MB", "--development", .. nodes,
        ]);
        Assert.True(founded.ExitCode == 0, founded.Error);
        _network.Options.AddRange("--genesis", genesis);
        await _network.StartAsync();
        await _network.CreateBucketsAsync();
        foreach (string bucket in Buckets[2..])
            await _network.Management.CreateBucketAsync(bucket, isPublic: true, CancellationToken.None);
        await SetAsync("/locking?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        await SetAsync(
            "/locking?object-lock", "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled></ObjectLockConfiguration>");
    }

    /// <summary>
    /// Changes a random setting. Policy and ACL changes encrypt public objects, a lock makes an object permanent, and a lifecycle rule
    /// deletes objects.
    /// </summary>
    private async Task ChangeSettingAsync()
    {
        string[] promised = [.. _objects.Keys.Where(key => _objects[key].IsPromised).Order(StringComparer.Ordinal)];
        string until = $"<RetainUntilDate>{DateTime.UtcNow.AddDays(2):s}Z</RetainUntilDate>";
        string path = promised is [] ? "" : promised[_random.Next(promised.Length)];
        int choice = _random.Next(8);
        output.WriteLine($"setting {choice} {path}");
        await (choice switch
        {
            0 => _network.DeleteAsync("/closing?policy"),
            1 => SetAsync("/closing?policy", """
                {"Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::closing/1*"}}
                """),
            2 => ExpireAsync(_random.GetItems(Buckets, 1)[0]),
            _ when path is "" => Task.CompletedTask,
            _ when path.StartsWith("/locking/", StringComparison.Ordinal) => SetAsync(
                $"{path}?retention", $"<Retention><Mode>COMPLIANCE</Mode>{until}</Retention>"),
            _ => SetAsync($"{path}?acl", "<AccessControlPolicy><AccessControlList/></AccessControlPolicy>"),
        });
    }

    /// <summary>Temporarily applies a lifecycle rule that deletes the keys 1, 10 and 11.</summary>
    private async Task ExpireAsync(string bucket)
    {
        await SetAsync($"/{bucket}?lifecycle", """
            <LifecycleConfiguration><Rule><Status>Enabled</Status><Prefix>1</Prefix>
                <Expiration><Date>2020-01-01T00:00:00Z</Date></Expiration></Rule></LifecycleConfiguration>
            """);

        // A lifecycle scan that encounters a lost object pauses for up to 16 minutes.
        await _network.AdvanceAsync(TimeSpan.FromMinutes(17));
        await _network.DeleteAsync($"/{bucket}?lifecycle");
        foreach (string path in _objects.Keys.Where(path => path.StartsWith($"/{bucket}/1", StringComparison.Ordinal)).ToList())
        {
            _objects[path].IsPromised = false;
            _objects.Remove(path);
        }
    }

    private Task SetAsync(string path, string document) => _network.PutAsync(path, Encoding.UTF8.GetBytes(document));

    /// <summary>Sends the requests concurrently, so that larger files share quilts too. The first keys are written only once.</summary>
    private async Task WriteAsync()
    {
        string bucket = Buckets[_random.Next(Buckets.Length)];
        List<Task> requests = [];
        foreach (int index in Enumerable.Range(0, KeysPerBucket).Where(_ => _random.Next(2) == 0))
        {
            string path = $"/{bucket}/{index}";
            if (_objects.GetValueOrDefault(path) is { IsPromised: true } && index < KeysPerBucket / 4)
                continue;
            if (_objects.Remove(path, out Content? old))
                old.IsPromised = false;

            // Objects with identical content in a public bucket have the same blob id.
            byte[] bytes = old is not null && _random.Next(8) == 0 ? old.Bytes : NewBytes();
            bool deletes = _random.Next(3) == 0;
            requests.Add(deletes ? _network.DeleteAsync(path) : _network.PutAsync(path, (_objects[path] = new Content(bytes)).Bytes));
            _bytesStored += deletes ? 0 : bytes.Length;
        }

        output.WriteLine($"{requests.Count} writes to {bucket}");
        await Task.WhenAll(requests);
    }

    private byte[] NewBytes()
    {
        byte[] bytes = new byte[_random.Next(10) switch { < 6 => _random.Next(3000), < 9 => _random.Next(70_000, 150_000), _ => 400_000 }];
        _random.NextBytes(bytes);
        return bytes;
    }

    private Task AdvanceMinutesAsync()
    {
        int minutes = _random.GetItems([2, 6, 20, 45, 420], 1)[0];
        output.WriteLine($"{minutes} minutes");
        return _network.AdvanceAsync(TimeSpan.FromMinutes(minutes));
    }

    private async Task AdvanceEpochsAsync()
    {
        int epochs = _random.GetItems([1, 1, 1, 2, 3, 3, 8, 28], 1)[0];
        output.WriteLine($"{epochs} epochs");
        await DevelopmentControls.AdvanceAsync(_network.Gateway, (uint)epochs);
        _epochs += epochs;
        await CheckAsync();
    }

    private async Task BackUpAsync()
    {
        string file = $"backup-{_backupsTaken++}";
        CommandRun run = await _network.TryAsync("backup", file);
        output.WriteLine($"{file}: exit code {run.ExitCode}");

        // A backup reports any packed files that were already lost when it started.
        bool lacksLostFiles = run.Error.Contains("walrus s3 verify", StringComparison.Ordinal) && (await _network.VerifyAsync()).Count > 0;
        Assert.True(run.ExitCode == 0 || lacksLostFiles, run.Error);
        _backups.Add((file, new Dictionary<string, Content>(_objects)));
    }

    private async Task RestartAsync()
    {
        output.WriteLine("restart");
        await _network.StopAsync();
        await _network.StartAsync();
    }

    private async Task RestoreAsync()
    {
        int chosen = Math.Max(_backups.Count - 1 - _random.GetItems([0, 0, 0, 0, 1], 1)[0], 0);
        (string file, Dictionary<string, Content> saved) = _backups[chosen];
        string[] only = _random.GetItems<string[]>([[], ["--only", "ledger"], ["--only", "names"]], 1)[0];
        output.WriteLine($"restore {file} {string.Join(' ', only)}");
        await _network.StopAsync();
        await _network.RunAsync("restore", file, ["--replace", .. only]);
        await _network.StartAsync();
        _restores++;

        // Later backups belong to the history that the restore has discarded.
        _backups.RemoveRange(chosen + 1, _backups.Count - chosen - 1);
        foreach (Content later in _objects.Values.Except(saved.Values))
            later.IsPromised = false;
        if (only is not [_, "ledger"])
            _objects = new Dictionary<string, Content>(saved);
        await CheckAsync();
    }

    private async Task CheckAsync()
    {
        foreach (string bucket in Buckets)
        {
            S3FolderPage listing = await _network.Management.ListFolderAsync(bucket, "", token: null, count: 1000, CancellationToken.None);
            IEnumerable<string> expected = _objects.Keys.Where(path => path.StartsWith($"/{bucket}/", StringComparison.Ordinal));
            Assert.Equal(expected.Order(StringComparer.Ordinal), listing.Objects.Select(item => $"/{bucket}/{item.Key}"));
        }

        Dictionary<string, S3FindingBody> findings = await _network.VerifyAsync();
        _named += findings.Count;
        foreach ((string path, Content content) in _objects)
        {
            (HttpStatusCode status, byte[] body) = await _network.SendAsync(HttpMethod.Get, path);
            bool isRead = status == HttpStatusCode.OK;
            string state = $"{path} ({content.Bytes.Length} bytes): {status} {(isRead ? "" : Encoding.UTF8.GetString(body))}; "
                + $"verify says {findings.GetValueOrDefault(path)}";
            Assert.True(!isRead || body.AsSpan().SequenceEqual(content.Bytes), $"Wrong bytes: {state}");
            Assert.True(isRead || !content.IsPromised, $"A promise is broken: {state}");

            // A blob that is missing from the restored ledger may stay readable for a while, if an older blob has the same content.
            bool isAtRisk = !content.IsPromised && findings.GetValueOrDefault(path) is { IsLost: false };

            // A finding may refer to an older version of the same key.
            bool hasVersions = isRead && path.StartsWith("/locking/", StringComparison.Ordinal);
            Assert.True(isAtRisk || hasVersions || isRead != findings.ContainsKey(path), $"The verdict is wrong: {state}");
        }
    }
}
