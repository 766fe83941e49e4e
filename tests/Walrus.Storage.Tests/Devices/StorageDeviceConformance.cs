using System.Buffers;
using Walrus.Storage.Devices;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Devices;

/// <summary>Conformance tests that run against every device implementation.</summary>
public abstract class StorageDeviceConformance
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private protected abstract IStorageDevice Device { get; }

    [Fact]
    public async Task Data_is_read_back_from_the_position_where_it_was_written()
    {
        using IStorageFile file = Device.Create("file");
        await file.WriteAsync(3, [Bytes.Of("ab"), Bytes.Of(""), Bytes.Of("cde")]);
        await file.WriteAsync(4, [Bytes.Of("X")]);
        Assert.Equal(8, file.Length);
        Assert.Equal("\0\0\0aXcde"u8.ToArray(), await ReadAsync(file, 0, 100));
        Assert.Equal("cd"u8.ToArray(), await ReadAsync(file, 5, 2));
        Assert.Empty(await ReadAsync(file, 8, 1));
        Assert.Empty(await ReadAsync(file, 80, 1));
        await file.SyncAsync();
        Device.SyncNames();
    }

    [Fact]
    public async Task Uncached_appends_of_any_length_and_alignment_are_read_back()
    {
        using IStorageFile file = Device.Create("file");
        byte[] expected = [];
        foreach (int length in (int[])[8192, 5, 4091, 4097, 0, 8191, 300_001, 4096, 70_000])
        {
            byte[] bytes = Bytes.Random(length, length);
            await file.AppendUncachedAsync(expected.Length, [bytes.AsMemory(0, length / 3), bytes.AsMemory(length / 3)]);
            expected = [.. expected, .. bytes];
            Assert.Equal(expected, await ReadAsync(file, 0, 500_000));
        }
        await file.SyncAsync();
        file.Uncache(0, expected.Length);
        Assert.Equal(expected, await ReadAsync(file, 0, 500_000));
    }

    [Fact]
    public async Task Write_back_and_eviction_hints_do_not_change_the_data()
    {
        byte[] expected = Bytes.Random(3, 100_000);
        using IStorageFile file = Device.Create("file");
        await file.WriteAsync(0, [expected]);
        file.BeginSync(0, expected.Length);
        await file.SyncAsync();
        file.Uncache(10, 50_000);
        file.Uncache(50_010, 49_990);
        file.Uncache(99_990, 1_000);
        Assert.Equal(expected, await ReadAsync(file, 0, 200_000));
    }

    [Fact]
    public async Task A_write_with_more_buffers_than_one_system_call_accepts_succeeds()
    {
        byte[] expected = Bytes.Random(1, 5000);
        using IStorageFile file = Device.Create("file");
        await file.WriteAsync(0, [.. Enumerable.Range(0, 5000).Select(i => (ReadOnlyMemory<byte>)expected.AsMemory(i, 1))]);
        Assert.Equal(expected, await ReadAsync(file, 0, 6000));
    }

    [Fact]
    public async Task Rename_replaces_an_existing_file()
    {
        await WriteAsync("old", "before");
        await WriteAsync("new", "after");
        Device.Rename("new", "old");
        Device.SyncNames();
        Assert.Equal(["old"], Device.List().Where(name => name is "old" or "new"));
        using (IStorageFile file = Device.Open("old", FileAccess.Read))
            Assert.Equal("after"u8.ToArray(), await ReadAsync(file, 0, 100));
        Assert.Throws<FileNotFoundException>(() => Device.Rename("new", "old"));
    }

    private async Task WriteAsync(string name, string text)
    {
        using IStorageFile file = Device.Create(name);
        await file.WriteAsync(0, [Bytes.Of(text)]);
    }

    [Fact]
    public async Task Large_reads_return_all_bytes()
    {
        byte[] expected = Bytes.Random(2, 3_000_000);
        using IStorageFile file = Device.Create("file");
        await file.WriteAsync(0, [expected]);
        Assert.Equal(expected, await ReadAsync(file, 0, expected.Length));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(4095, 70_000)]
    [InlineData(8192, 2 << 20)]
    [InlineData(77, 2_999_923)]
    public async Task ReadRunAsync_returns_the_whole_range_or_null(int offset, int length)
    {
        byte[] expected = Bytes.Random(4, offset + length);
        using IStorageFile file = Device.Create("file");
        await file.WriteAsync(0, [expected]);
        await file.SyncAsync();
        file.Uncache(0, expected.Length);
        Assert.Null(await file.ReadRunAsync(offset, length + 1, Cancel));
        file.Uncache(0, expected.Length);
        using IMemoryOwner<byte>? run = await file.ReadRunAsync(offset, length, Cancel);
        Assert.Equal(expected.AsSpan(offset), run!.Memory.Span);
    }

    [Fact]
    public async Task A_truncated_file_is_padded_with_zeros_when_it_grows()
    {
        using IStorageFile file = Device.Create("file");
        await file.WriteAsync(0, [Bytes.Of("abcdef")]);
        file.Truncate(2);
        Assert.Equal(2, file.Length);
        await file.WriteAsync(4, [Bytes.Of("z")]);
        Assert.Equal("ab\0\0z"u8.ToArray(), await ReadAsync(file, 0, 10));
    }

    [Fact]
    public async Task A_punched_range_reads_as_zeros_and_the_length_is_unchanged()
    {
        using IStorageFile file = Device.Create("file");
        await file.WriteAsync(0, [Bytes.Of("abcdef")]);
        bool punched = file.TryPunch(1, 3);
        Assert.Equal(punched ? "a\0\0\0ef"u8.ToArray() : "abcdef"u8.ToArray(), await ReadAsync(file, 0, 10));
        Assert.Equal(6, file.Length);
    }

    [Fact]
    public async Task Files_can_be_listed_opened_and_deleted()
    {
        Device.Create("b").Dispose();
        Device.Create("a").Dispose();
        Assert.Equal(["a", "b"], Device.List());
        Assert.Throws<IOException>(() => Device.Create("a"));
        Assert.Throws<FileNotFoundException>(() => Device.Open("c", FileAccess.Read));
        using IStorageFile open = Device.Open("a", FileAccess.ReadWrite);
        await open.WriteAsync(0, [Bytes.Of("x")]);
        Device.Delete("a");
        Device.Delete("a");
        Assert.Equal(["b"], Device.List());
        Assert.Equal("x"u8.ToArray(), await ReadAsync(open, 0, 10));
        Assert.Equal("a", open.Name);
    }

    [Fact]
    public async Task A_closed_file_cannot_be_read()
    {
        IStorageFile file = Device.Create("file");
        file.Dispose();
        await Assert.ThrowsAsync<ObjectDisposedException>(async () => await file.ReadAsync(0, new byte[1], Cancel));
    }

    [Fact]
    public void A_lock_is_exclusive_until_it_is_released()
    {
        IDisposable held = Device.Lock("lock");
        Assert.Throws<DeviceLockedException>(() => Device.Lock("lock"));
        held.Dispose();
        Device.Lock("lock").Dispose();
    }

    private protected static async Task<byte[]> ReadAsync(IStorageFile file, long offset, int length)
    {
        byte[] buffer = new byte[length];
        return buffer[..await file.ReadAsync(offset, buffer, Cancel)];
    }
}

public sealed class MemoryDeviceTests : StorageDeviceConformance
{
    private protected override IStorageDevice Device { get; } = new MemoryDevice();

    [Fact]
    public async Task A_device_copy_shares_neither_later_writes_nor_locks()
    {
        var device = new MemoryDevice();
        using IStorageFile file = device.Create("file");
        using IDisposable held = device.Lock("lock");
        await file.WriteAsync(0, [Bytes.Of("before")]);
        MemoryDevice copy = device.Copy();
        await file.WriteAsync(0, [Bytes.Of("after!")]);
        Assert.Equal("before"u8.ToArray(), copy.Read("file"));
        copy.Lock("lock").Dispose();
    }
}

public sealed class LocalDeviceTests : StorageDeviceConformance, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public LocalDeviceTests() => Device = new LocalDevice(Path.Combine(_folder.Path, "new"));

    private protected override IStorageDevice Device { get; }

    public void Dispose() => _folder.Dispose();
}

/// <summary>Checks that a faulty device without injected faults behaves like the device that it wraps.</summary>
public sealed class FaultyDeviceWithoutFaultsTests : StorageDeviceConformance
{
    private protected override IStorageDevice Device { get; } = new FaultyDevice(new MemoryDevice(), _ => default);
}
