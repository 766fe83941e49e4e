using Walrus.Storage.Spooling;
using Walrus.Support.Stores;

namespace Walrus.Storage.Tests.Spooling;

/// <summary>Tests spools that share a memory and disk budget.</summary>
public sealed class SpoolSpaceTests : IDisposable
{
    private const int Mebibyte = 1 << 20;

    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_body_spills_to_disk_when_other_bodies_fill_the_memory()
    {
        SpoolSpace space = new(_folder.Path, memoryBytes: Mebibyte);
        await using (BlobSpool first = new(space), second = new(space))
        {
            await first.WriteAsync(new byte[Mebibyte], Cancel);
            Assert.Equal((Mebibyte, 0), (space.MemoryInUse, space.DiskInUse));
            byte[] bytes = Bytes.Random(1, 100);
            await second.WriteAsync(bytes, Cancel);
            Assert.NotEqual(0, space.DiskInUse);
            byte[] read = new byte[100];
            second.Read(0, read);
            Assert.Equal(bytes, read);
        }

        Assert.Equal((0, 0), (space.MemoryInUse, space.DiskInUse));
    }

    [Fact]
    public async Task The_disk_budget_is_enforced_and_disposing_a_spool_releases_its_share()
    {
        SpoolSpace space = new(_folder.Path, memoryBytes: 0, diskBytes: 20 * Mebibyte);
        await using BlobSpool late = new(space);
        await using (BlobSpool early = new(space))
        {
            await early.WriteAsync(new byte[10], Cancel);
            SpoolFullException full = await Assert.ThrowsAsync<SpoolFullException>(async () => await late.WriteAsync(new byte[10], Cancel));
            Assert.False(full.IsDiskFull);
        }

        await late.WriteAsync(new byte[10], Cancel);
        Assert.Equal(10, late.Length);
    }

    [Fact]
    public async Task A_full_disk_is_reported_and_rejects_even_an_empty_body()
    {
        long free = 0;
        SpoolSpace space = new(_folder.Path, memoryBytes: 0, freeBytes: _ => free);
        Assert.True(space.IsDiskFull);
        Assert.True(Assert.Throws<SpoolFullException>(() => space.RequireDisk(0)).IsDiskFull);
        await using BlobSpool spool = new(space);
        Assert.True((await Assert.ThrowsAsync<SpoolFullException>(async () => await spool.WriteAsync(new byte[1], Cancel))).IsDiskFull);
        free = 100 * Mebibyte;
        Assert.False(space.IsDiskFull);
        space.RequireDisk(free);
        Assert.Throws<SpoolFullException>(() => space.RequireDisk(free + 1));
    }

    [Fact]
    public void Free_space_is_checked_without_creating_a_missing_folder()
    {
        string folder = Path.Combine(_folder.Path, "not", "yet");
        SpoolSpace space = new(folder);
        Assert.Throws<SpoolFullException>(() => space.RequireDisk(long.MaxValue));
        Assert.False(Directory.Exists(Path.GetDirectoryName(folder)));
    }
}
