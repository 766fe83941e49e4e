using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Hosting.Backups;
using Walrus.Hosting.Backups.Runs;
using Walrus.Hosting.Backups.Targets;
using Walrus.Support.Stores;

namespace Walrus.Network.Tests.Hosting.Backups;

public sealed class BackupTargetTests : IAsyncLifetime
{
    private MadeUpTarget _made = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private BackupTarget Target => _made.Target;

    public async ValueTask InitializeAsync() => _made = await MadeUpTarget.CreateAsync();

    public ValueTask DisposeAsync() => _made.DisposeAsync();

    [Theory]
    [InlineData(0)]
    [InlineData(65_536)]
    [InlineData(65_537)]
    [InlineData(9_000_000)]
    public async Task A_file_has_the_format_of_an_encrypted_blob(int length)
    {
        byte[] content = Bytes.Random(seed: 2, length);
        await Target.AddAsync(_made.CopyOf(1).File, new MemoryBlobSource(content), Cancel);

        using Spool read = await Target.ReadBlobAsync(MadeUpTarget.BlobOf(1).Id, Cancel);
        FileStream file = File.OpenRead(_made.PathOf(_made.CopyOf(1).File));
        await using Stream decrypted = await new EncryptionKey(MadeUpTarget.Key).DecryptAsync(file, Cancel);
        foreach (Stream stream in new[] { read.Stream, decrypted })
        {
            using MemoryStream bytes = new();
            await stream.CopyToAsync(bytes, Cancel);
            Assert.True(bytes.ToArray().AsSpan().SequenceEqual(content));
        }
    }

    [Fact]
    public async Task A_name_that_is_taken_keeps_its_content()
    {
        await _made.AddAsync(1, day: 0, [1]);

        Assert.False(await Target.AddAsync(_made.CopyOf(1).File, MadeUpTarget.ContentOf(2), Cancel));

        Assert.Equal(0, (await _made.CheckAsync()).Damaged);
        Assert.DoesNotContain(_made.Files, static file => file.Contains("partial", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Another_key_is_refused()
    {
        BackupException refusal =
            await Assert.ThrowsAsync<BackupException>(() => BackupTarget.OpenAsync(Target.Store, new BackupKey(new byte[32]), Cancel));

        Assert.StartsWith("This is not the key", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_files_of_another_target_with_the_same_key_are_refused()
    {
        await using MadeUpTarget other = await MadeUpTarget.CreateAsync();
        await Task.WhenAll(_made.AddAsync(1, day: 9, [1]), other.AddAsync(1, day: 0, [2]));
        string archive = TargetNames.Of(TargetNames.Archives, 1);

        File.Copy(other.PathOf(archive), _made.PathOf(archive), overwrite: true);

        await Assert.ThrowsAsync<DamagedFileException>(() => Target.OpenArchiveAsync(1, Cancel));
        Assert.NotEqual(other.CopyOf(1), _made.CopyOf(1));
    }

    [Fact]
    public async Task A_damaged_header_costs_nothing_and_is_stored_again_once_it_is_deleted()
    {
        await _made.AddAsync(1, day: 0, [1]);
        await Target.CheckHeadersAsync(mayAdd: true, _made.Progress, Cancel);
        foreach (string name in TargetNames.Headers)
        {
            _made.FlipBit(name, ^1);

            BackupTarget opened = await BackupTarget.OpenAsync(Target.Store, new BackupKey(MadeUpTarget.Key), Cancel);

            CheckResult check = await new TargetCheck(opened, _made.Progress).RunAsync(Cancel);
            Assert.Equal((1L, 0L), (check.Blobs, check.Damaged));
            File.Delete(_made.PathOf(name));
            Assert.True(await BackupTarget.ExistsAsync(Target.Store, Cancel));
            await opened.CheckHeadersAsync(mayAdd: true, _made.Progress, Cancel);
        }
    }

    [Fact]
    public async Task A_target_that_has_disappeared_is_not_mistaken_for_missing_files()
    {
        await _made.AddAsync(1, day: 0, [1]);
        Directory.Move(_made.Folder, $"{_made.Folder}-gone");

        await Assert.ThrowsAsync<BackupException>(() => Target.ReadBlobAsync(MadeUpTarget.BlobOf(1).Id, Cancel));
        await Assert.ThrowsAsync<BackupException>(() => Target.ListBackupsAsync(Cancel));
        await Assert.ThrowsAsync<BackupException>(() => Target.AddAsync(_made.CopyOf(2).File, MadeUpTarget.ContentOf(2), Cancel));
        Assert.False(Directory.Exists(_made.Folder));
    }

    [Fact]
    public async Task A_check_names_each_kind_of_damage_and_a_second_copy_cures_it()
    {
        await _made.AddAsync(1, day: 0, [1, 2, 3, 4, 5, 6]);
        await _made.AddAsync(2, day: 1, [6]);
        _made.FlipBit(_made.CopyOf(1).File, ^20);
        File.WriteAllBytes(_made.PathOf(_made.CopyOf(2).File), File.ReadAllBytes(_made.PathOf(_made.CopyOf(2).File))[..500]);
        File.Copy(_made.PathOf(_made.CopyOf(6).File), _made.PathOf(_made.CopyOf(3).File), overwrite: true);
        File.Delete(_made.PathOf(_made.CopyOf(4).File));
        File.Delete(_made.PathOf(_made.CopyOf(5).File));
        await Target.AddAsync(_made.CopyOf(5).File, MadeUpTarget.ContentOf(50), Cancel);
        _made.FlipBit(TargetNames.Of(TargetNames.Archives, 2), 40);

        CheckResult check = await _made.CheckAsync();

        BlobId?[] expected = [.. Enumerable.Range(1, 5).Select(static BlobId? (seed) => MadeUpTarget.BlobOf(seed).Id).Order(), null];
        Assert.Equal(expected, check.Damage.Select(static damage => damage.Blob));
        Assert.Equal([1, 1, 1, 1, 1, 2], check.Damage.Select(static damage => damage.Backup));
        await Assert.ThrowsAsync<DamagedFileException>(() => Target.ReadBlobAsync(MadeUpTarget.BlobOf(3).Id, Cancel));

        await Target.AddAsync(_made.CopyOf(1, number: 1).File, MadeUpTarget.ContentOf(1), Cancel);
        using Spool second = await Target.ReadBlobAsync(MadeUpTarget.BlobOf(1).Id, Cancel);
        Assert.True(MadeUpTarget.BlobOf(1).Matches(second.Source, Target.Parameters, Cancel));
        Assert.Equal(5, (await _made.CheckAsync()).Damaged);
    }

    [Fact]
    [Suite(Suite.Backups)]
    public Task Memory_does_not_grow_with_the_number_of_blobs() => OwnProcess.RunAsync(async () =>
    {
        using BlobIndex index = new(Target);
        long few = await MeasureAsync(1, blobs: 250_000), many = await MeasureAsync(2, blobs: 1_000_000);

        // The ids alone of the further blobs have 30 MiB.
        Assert.True(many - few < 16 << 20, $"The process has grown from {few:N0} to {many:N0} bytes.");

        async Task<long> MeasureAsync(int number, int blobs)
        {
            IEnumerable<ListedBlob> list = Enumerable.Range(0, blobs)
                .Select(blob => new ListedBlob(new BlobId([.. new byte[27], (byte)number, .. BitConverter.GetBytes(blob)]), default, 1));
            await Target.AddListAsync(TargetNames.Of(TargetNames.Lists, number), list, Cancel);
            await foreach (ListedBlob blob in Target.ReadListAsync(number, Cancel))
                index.Add(blob, number);
            Assert.True(index.ListLacking().Count() >= blobs);
            Assert.Empty(index.ListUnneededFiles());
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive);
            return Environment.WorkingSet;
        }
    });
}
