using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Walrus.Client.Health;
using Walrus.Client.S3;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Backups.Runs;
using Walrus.Hosting.Backups.Targets;
using Walrus.Hosting.Recovery;
using Walrus.Ledger.Commands;
using Walrus.Network.Support.Server;
using Walrus.Runtime.Operations.Health;
using Walrus.S3.Catalog;
using Walrus.S3.Content;
using Walrus.Support.Stores;
using static Walrus.Scenario.Tests.Server.Backups.Runs.BackedUpNetwork;

namespace Walrus.Scenario.Tests.Server.Backups.Runs;

/// <summary>Tests <c>walrus backup --to</c> with a folder.</summary>
public sealed class BackupRunTests : IAsyncLifetime
{
    private readonly BackedUpNetwork _site = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private BackupNetwork Network => _site.Network;

    private BlobAccount Account => Network.Services.GetRequiredService<BlobAccount>();

    private string Blocklist => Network.PathOf("blocklist");

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(Blocklist, "", Cancel);
        Network.Options.AddRange("--epoch", "14d", "--blocklist", Blocklist);
        await _site.StartAsync();
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task A_target_has_every_blob_once_and_reveals_nothing()
    {
        byte[] text = Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat("the merger is on Friday ", 20_000)));
        await Network.PutAsync("/public/merger-plans", text);
        await Network.PutAsync("/private/merger-note", text[..100]);
        BlobId[] objects = await _site.PutManyAsync("photo", 20);
        Dictionary<BlobId, byte[]> plain = new() { [await _site.StoreAsync([])] = [] };
        foreach (string encoding in (string[])["RS2", "compact", "balanced"])
            plain[await _site.StoreAsync(text, encoding)] = text;

        RunResult first = await _site.BackUpAsync("--init");
        await _site.PutAsync("photo0");
        RunResult second = await _site.BackUpAsync();

        Assert.Equal((first.Backup.Blobs, first.Backup.Bytes), (first.CopiedBlobs, first.CopiedBytes));
        Assert.InRange(second.CopiedBytes, Large, Large * 1.2);
        Assert.InRange(_site.Files.Sum(static file => new FileInfo(file).Length), second.Backup.Bytes, second.Backup.Bytes * 1.05);
        Assert.Equal(second.Backup.Blobs, (await _site.VerifyAsync()).Blobs);
        foreach ((BlobId blob, byte[] content) in plain)
            Assert.Equal(content, await _site.ReadBackAsync(blob));

        using BackupTarget target = await _site.OpenAsync();
        IEnumerable<string> keys = Directory.GetFiles(Path.Combine(Network.Data, "keys"), "*.key").Append(_site.KeyFile);
        string[] words =
            ["merger", "photo1", "private", "backup.json", target.Network, .. objects.Concat(plain.Keys).Select(id => $"{id}")];
        byte[][] secrets =
        [
            .. words.Concat(keys.Select(static file => File.ReadAllText(file).Trim())).Select(Encoding.UTF8.GetBytes),
            .. objects.Select(static id => id.Bytes.ToArray()),
            .. objects.Select(static id => Encoding.UTF8.GetBytes(Convert.ToHexStringLower(id.Bytes.ToArray(), 0, 8))),
        ];
        foreach (string file in _site.Files)
        {
            byte[] visible = [.. Encoding.UTF8.GetBytes(Path.GetRelativePath(_site.Place, file)), .. File.ReadAllBytes(file)];
            Assert.DoesNotContain(secrets, secret => visible.AsSpan().IndexOf(secret) >= 0);
        }
    }

    [Fact]
    public async Task A_first_run_needs_a_saved_key_and_a_target_that_would_survive()
    {
        File.Delete(_site.KeyFile);
        AssertFails(await _site.TryBackUpAsync("--init"), "A new key is in");
        AssertFails(await _site.TryBackUpAsync(), "To begin there, add --init");
        Assert.False(Directory.Exists(_site.Place));
        await _site.BackUpAsync("--init");
        string[] files = _site.Files;

        await using (BackedUpNetwork other = new() { Place = _site.Place })
        {
            await other.StartAsync();
            AssertFails(await other.TryBackUpAsync("--init"), "This is not the key");
            File.Copy(_site.KeyFile, other.KeyFile, overwrite: true);
            AssertFails(await other.TryBackUpAsync("--init"), "has the backups of network");
        }

        Assert.Equal(files, _site.Files);
        File.Move(Path.Combine(Network.Data, "keys", "node-2.protocol.key"), Network.PathOf("elsewhere"));
        AssertFails(await _site.TryBackUpAsync(), "would lack the keys of node-2,");
        _site.Place = Path.Combine(Network.Data, "backups");
        AssertFails(await _site.TryBackUpAsync("--init"), "would be lost with the server's own folder");
        _site.Place = Network.PathOf("");
        AssertFails(await _site.TryBackUpAsync("--init"), "The key must not be in the target");
        _site.Place = Path.GetDirectoryName(files[^1])!;
        await Network.StopAsync();
        AssertFails(await _site.TryBackUpAsync(), "needs the server to be running");
    }

    [Fact]
    public async Task Objects_that_are_deleted_during_a_run_are_copied_and_freed_afterwards()
    {
        await _site.BackUpAsync("--init");
        BlobId[] old = [await _site.PutAsync("a"), await _site.PutAsync("a", "public")];
        using HookedStore store = new(_site.Place, async name =>
        {
            if (!name.StartsWith(TargetNames.Lists, StringComparison.Ordinal))
                return;
            await Network.DeleteAsync("/private/a");
            await _site.PutAsync("a", "public");
            BlobId later = await _site.PutAsync("later");
            await Network.DeleteAsync("/private/later");
            await WaitForDeletionAsync(later);
        });

        RunResult run = await _site.BackUpThroughAsync(store);

        Assert.True(run.Backup.IsComplete);
        foreach (BlobId blob in old)
            Assert.InRange((await _site.ReadBackAsync(blob)).Length, Large, Large * 1.1);
        await WaitForDeletionAsync(old);
    }

    [Fact]
    public async Task The_hold_of_a_killed_run_ends_by_itself_or_with_the_next_run()
    {
        await _site.BackUpAsync("--init");
        BlobId blob = await _site.PutAsync("a");
        S3RunBody killed = await Network.Management.BeginRunAsync("usb", TimeSpan.FromSeconds(1), takesOver: true, Cancel);
        await Network.DeleteAsync("/private/a");

        await WaitForDeletionAsync(blob);

        await Assert.ThrowsAsync<S3ClientException>(() => Network.Management.RenewRunAsync(killed.Id, lastRow: null, Cancel));
        using HookedStore store = new(_site.Place, async name =>
        {
            if (!name.StartsWith(TargetNames.Archives, StringComparison.Ordinal))
                return;
            AssertFails(await _site.TryAsync("prune", "--keep", "1h"), "A backup to this target is running");
            await _site.BackUpAsync();
        });
        BackupException overtaken = await Assert.ThrowsAsync<BackupException>(() => _site.BackUpThroughAsync(store));
        Assert.Contains("a later run to this target has taken over", overtaken.Message, StringComparison.Ordinal);
        Assert.Equal([1, 3], await _site.ListAsync());
    }

    [Fact]
    public async Task A_run_that_is_killed_or_loses_its_target_harms_nothing_and_is_continued()
    {
        await _site.PutAsync("first");
        await _site.BackUpAsync("--init");
        await _site.PutManyAsync("more", 6);
        Lock once = new();
        using HookedStore unplugged = new(_site.Place, name =>
        {
            lock (once)
            {
                if (name.StartsWith(TargetNames.Blobs, StringComparison.Ordinal) && Directory.Exists(_site.Place))
                    Directory.Move(_site.Place, $"{_site.Place}-unplugged");
            }

            return Task.CompletedTask;
        });
        await Assert.ThrowsAsync<BackupException>(() => _site.BackUpThroughAsync(unplugged));
        AssertFails(await _site.TryBackUpAsync(), "mount its disk");
        Directory.Move($"{_site.Place}-unplugged", _site.Place);

        int changes = 0;
        while (await Record.ExceptionAsync(() => _site.BackUpThroughAsync(HookedStore.KilledAfter(_site.Place, changes++))) is { } kill)
        {
            Assert.IsType<OperationCanceledException>(kill, exactMatch: false);
            Assert.Equal(1, (await _site.VerifyAsync()).Backups);
        }

        Assert.Equal(2, (await _site.VerifyAsync()).Backups);
        Assert.InRange((await _site.BackUpAsync()).CopiedBytes, 0, Large / 2);
    }

    [Fact]
    public async Task A_run_whose_own_file_is_taken_by_something_else_is_not_reported_as_complete()
    {
        await _site.BackUpAsync("--init");
        foreach (string folder in new[] { TargetNames.Archives, TargetNames.Backups })
        {
            using HookedStore store = new(_site.Place, name => name.StartsWith(folder, StringComparison.Ordinal)
                ? File.WriteAllTextAsync(Path.Combine(_site.Place, name), "foreign", Cancel)
                : Task.CompletedTask);

            BackupException failure = await Assert.ThrowsAsync<BackupException>(() => _site.BackUpThroughAsync(store));

            Assert.StartsWith($"Something else has written {folder}", failure.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_damaged_or_missing_copy_is_named_and_stored_again_without_overwriting()
    {
        BlobId[] blobs = await _site.PutManyAsync("photo", 3);
        await _site.BackUpAsync("--init");
        using BackupTarget target = await _site.OpenAsync();
        string[] files = [.. blobs.Select(blob => Path.Combine(_site.Place, new BlobCopy(target.HashOf(blob), 0).File))];
        await File.WriteAllTextAsync(files[0], "rot", Cancel);
        File.Delete(files[1]);

        CommandRun check = await _site.TryAsync("verify");
        await _site.BackUpAsync();

        AssertFails(check, "would lack 2 blobs");
        Assert.Equal([true, true, false], blobs.Select(blob => check.Out.Contains($"{blob}", StringComparison.Ordinal)));
        Assert.Equal("rot", await File.ReadAllTextAsync(files[0], Cancel));
        Assert.Equal(0, (await _site.VerifyAsync()).Damaged);
    }

    [Fact]
    public async Task A_lost_blob_fails_the_run_and_stops_the_pruning_but_a_blocked_one_does_not()
    {
        await _site.BackUpAsync("--init");
        await Network.AdvanceAsync(TimeSpan.FromHours(2));
        BlobId blocked = await _site.StoreAsync(Bytes.Random(seed: 1000, 1000));
        await File.WriteAllTextAsync(Blocklist, $"{blocked}\n", Cancel);
        await Until("the blob is blocked", () => Network.Services.GetRequiredService<BlobNetwork>().IsBlocked(blocked));
        StoredBackup second = (await _site.BackUpAsync()).Backup;
        Assert.Equal((1L, 0L), (second.Absent, second.Lost));
        await Network.AdvanceAsync(TimeSpan.FromHours(2));
        await _site.PutAsync("safe");
        BlobId lost = await _site.PutAsync("unlucky");
        await Account.SubmitAsync([new DeleteBlob(Account.ListCertifiedObjects(lost).Single().Id)], Cancel);

        CommandRun run = await _site.TryBackUpAsync("--keep", "1h");

        AssertFails(run, "Not backed up: s3://private/unlucky");
        Assert.DoesNotContain("private/safe", run.Error, StringComparison.Ordinal);
        Assert.Equal([1, 2, 3], await _site.ListAsync());
        Assert.Equal(0, (await _site.VerifyAsync()).Damaged);
        await Network.DeleteAsync("/private/unlucky");
        await _site.BackUpAsync("--keep", "1h");
        Assert.Equal([2, 3, 4], await _site.ListAsync());
    }

    [Fact]
    public async Task The_status_has_the_age_of_the_last_backup_and_reports_one_that_is_overdue()
    {
        HealthRegistry health = Network.Services.GetRequiredService<HealthRegistry>();
        RecoveryStatus status = Network.Services.GetRequiredService<RecoveryStatus>();
        Assert.Null(status.Describe()!.CompleteBackupSecondsAgo);
        for (int day = 0; day < 3; day++)
        {
            await _site.BackUpAsync("--init");
            await Network.AdvanceAsync(TimeSpan.FromDays(1));
            Assert.Null(health.FindReason(Problems.BackupOverdue));
        }

        Assert.Equal(24, status.Describe()!.CompleteBackupSecondsAgo / 3600);
        await Network.AdvanceAsync(TimeSpan.FromDays(1));
        await Until("the backup is overdue", () => health.FindReason(Problems.BackupOverdue) is not null);
        await _site.BackUpAsync();
        Assert.Null(health.FindReason(Problems.BackupOverdue));

        Assert.Equal(0, (await InvokeAsync([], "backup", "forget", "--data", Network.Data)).ExitCode);
        Assert.Null(status.Describe()!.CompleteBackupSecondsAgo);
    }

    [Fact]
    public async Task Only_the_root_key_reads_other_peoples_blobs_or_places_a_hold()
    {
        const string Everything = """{"Statement": {"Effect": "Allow", "Action": "s3:*", "Resource": "*"}}""";
        S3KeyBody key = await Network.Management.CreateKeyAsync(new S3KeyOrder(Policy: Everything), Cancel);
        using SocketsHttpHandler connections = new();
        S3Client application = new(connections, Network.S3Url, key.AccessKey, key.SecretKey!, TimeProvider.System);
        BlobId blob = await _site.PutAsync("a");
        Func<Task>[] calls =
        [
            () => application.ListCertifiedAsync(after: null, Cancel),
            () => application.ReadCertifiedAsync(blob, isVerified: true, static _ => Stream.Null, Cancel),
            () => application.BeginRunAsync("usb", TimeSpan.FromMinutes(1), takesOver: true, Cancel),
        ];

        foreach (Func<Task> call in calls)
            Assert.Equal("AccessDenied", (await Assert.ThrowsAsync<S3ClientException>(call)).Code);
        Assert.Empty(await Network.Services.GetRequiredService<CatalogDatabase>().QueryAsync(RunHolds.ListRunHoldsAsync));
    }

    private Task<TimeSpan> WaitForDeletionAsync(params BlobId[] blobs) => Until("S3 has deleted the blobs", async () =>
    {
        await Network.AdvanceAsync(TimeSpan.FromHours(1));
        return !blobs.Any(Account.IsCertified);
    });
}
