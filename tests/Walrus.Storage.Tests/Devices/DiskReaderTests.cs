using System.Buffers;
using Microsoft.Win32.SafeHandles;
using Walrus.Storage.Devices;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Devices;

/// <summary>Tests cached and direct reads on Linux. The files are in <c>/var/tmp</c>, because <c>/tmp</c> may not be a real disk.</summary>
[LinuxOnly]
public sealed class DiskReaderTests : IDisposable
{
    private const int Long = 300_000;

    private readonly byte[] _bytes = Bytes.Random(1, 5_000_003);
    private readonly DiskReader _reader = new();
    private readonly SafeFileHandle _file;

    public DiskReaderTests() => _file = CreateUncachedFile();

    [Theory]
    [InlineData(0, Long)]
    [InlineData(4095, Long)]
    [InlineData(1, 2 << 20)]
    [InlineData(1_000_000, 4_000_003)]
    public async Task A_long_read_bypasses_the_cache(int offset, int length)
    {
        await AssertReadsAsync(offset, length);
        Assert.False(SystemCalls.IsCached(_file, offset, 1));
        Assert.False(SystemCalls.IsCached(_file, offset + length - 1, 1));
    }

    [Theory]
    [InlineData(DiskReader.MaxShortRead, 1)]
    [InlineData(Long, 2)]
    public async Task A_short_or_repeated_read_is_cached_and_then_completes_synchronously(int length, int reads)
    {
        for (int read = 0; read < reads; read++)
        {
            Assert.False(SystemCalls.IsCached(_file, 1000, length));
            await AssertReadsAsync(1000, length);
        }

        Assert.True(SystemCalls.IsCached(_file, 1000, length));
        Assert.True(AssertReadsAsync(1000, length).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task Reads_of_another_offset_or_file_do_not_count_as_repeated_reads()
    {
        using SafeFileHandle other = CreateUncachedFile();
        foreach ((SafeFileHandle file, long offset) in new[] { (_file, 0L), (_file, 3_000_000), (other, 0) })
        {
            using IMemoryOwner<byte>? run = await _reader.ReadRunAsync(file, offset, Long);
            Assert.False(SystemCalls.IsCached(file, offset, 1));
        }
    }

    [Theory, Scenario]
    [InlineData(1023, true)]
    [InlineData(1024, false)]
    public async Task A_read_is_no_longer_tracked_after_1024_other_reads(int others, bool isRemembered)
    {
        await AssertReadsAsync(0, Long);
        for (int read = 0; read < others; read++)
            await AssertReadsAsync(3_000_000 + read, DiskReader.MaxShortRead + 1);

        await AssertReadsAsync(0, Long);
        Assert.Equal(isRemembered, SystemCalls.IsCached(_file, 0, Long));
    }

    [Fact]
    public async Task An_evicted_range_is_cached_again_only_after_many_more_reads()
    {
        List<int> caching = [];
        for (int read = 1; read <= 40; read++)
        {
            await AssertReadsAsync(0, _bytes.Length);
            if (SystemCalls.IsCached(_file, 0, 1) == true)
                caching.Add(read);
            SystemCalls.AdviseUnneeded(_file, 0, 0);
        }

        Assert.Equal([2, 2 + DiskReader.ReadsBetweenAttempts], caching);
    }

    [Fact]
    public async Task A_direct_read_sees_recently_written_data()
    {
        _bytes[5000] ^= 1;
        RandomAccess.Write(_file, _bytes.AsSpan(5000, 1), 5000);
        await AssertReadsAsync(0, 4_000_000);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(8192)]
    public async Task An_uncached_read_reports_a_bad_sector_although_the_cache_has_its_bytes(int sector)
    {
        const int InputOutputError = 5;
        RandomAccess.Read(_file, new byte[Long], 0);
        DiskReader reader = new()
        {
            ReadDirect = (file, bytes, offset) => offset < sector ? SystemCalls.TryRead(file, bytes[..4096], offset) : -InputOutputError,
        };

        IOException failure = await Assert.ThrowsAsync<IOException>(async () => await reader.ReadUncachedAsync(_file, 0, Long));

        Assert.Equal(InputOutputError, failure.HResult);
    }

    [Fact]
    public async Task An_uncached_read_uses_the_cache_if_the_file_system_refuses_direct_reads()
    {
        const int InvalidArgument = 22;
        DiskReader reader = new() { ReadDirect = static (_, _, _) => -InvalidArgument };
        using IMemoryOwner<byte>? run = await reader.ReadUncachedAsync(_file, 0, Long);
        Assert.Equal(_bytes.AsSpan(0, Long), run!.Memory.Span);
    }

    [Fact]
    public Task Concurrent_reads_each_return_the_correct_bytes() =>
        Task.WhenAll(Enumerable.Range(0, 200).Select(read => AssertReadsAsync(read * 20_011, 70_000 + read * 3001)));

    [Theory]
    [InlineData(2, 70_000)]
    [InlineData(70, 66_000)]
    [InlineData(30, 1022)]
    public async Task Scattered_reads_bypass_the_page_cache(int count, int length)
    {
        (long Offset, Memory<byte> Target)[] pieces = Pieces(count, length);
        Assert.True(await _reader.TryReadScatteredAsync(_file, pieces));
        Assert.All(pieces, piece => Assert.Equal(_bytes.AsSpan((int)piece.Offset, length), piece.Target.Span));
        Assert.False(SystemCalls.IsCached(_file, pieces[0].Offset, 1));
    }

    [Fact]
    public async Task Scattered_reads_are_declined_for_tiny_repeated_or_cached_pieces()
    {
        Assert.False(await _reader.TryReadScatteredAsync(_file, Pieces(70, 1000, distance: 2000)));
        Assert.False(await _reader.TryReadScatteredAsync(_file, Pieces(5, 1000)));
        Assert.True(await _reader.TryReadScatteredAsync(_file, Pieces(2, 70_000)));
        Assert.False(await _reader.TryReadScatteredAsync(_file, Pieces(2, 70_000)));
        RandomAccess.Read(_file, new byte[_bytes.Length], 0);
        Assert.False(await _reader.TryReadScatteredAsync(_file, Pieces(2, 70_000)));
    }

    [Fact]
    public async Task A_scattered_read_fails_if_a_piece_extends_past_the_end_of_the_file() =>
        Assert.False(await _reader.TryReadScatteredAsync(_file, [(0, new byte[Long]), (_bytes.Length - Long + 1, new byte[Long])]));

    public void Dispose() => _file.Dispose();

    private SafeFileHandle CreateUncachedFile()
    {
        string path = Path.Combine("/var/tmp", Path.GetRandomFileName());
        SafeFileHandle file = File.OpenHandle(
            path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite, FileOptions.DeleteOnClose);
        RandomAccess.Write(file, _bytes, 0);
        RandomAccess.FlushToDisk(file);
        SystemCalls.AdviseUnneeded(file, 0, 0);
        return file;
    }

    /// <summary>Creates evenly spaced pieces, the last of which ends at the end of the file.</summary>
    private (long Offset, Memory<byte> Target)[] Pieces(int count, int length, long distance = 70_001) =>
        [.. Enumerable.Range(1, count).Select(index => (_bytes.Length - length - (count - index) * distance, new byte[length].AsMemory()))];

    private async Task AssertReadsAsync(int offset, int length)
    {
        using IMemoryOwner<byte>? run = await _reader.ReadRunAsync(_file, offset, length);
        Assert.Equal(_bytes.AsSpan(offset, length), run!.Memory.Span);
    }
}
