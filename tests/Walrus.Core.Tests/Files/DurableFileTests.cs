using Walrus.Core.Files;

namespace Walrus.Core.Tests.Files;

public sealed class DurableFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("walrus-durable-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_new_file_has_its_bytes_its_mode_and_no_companion()
    {
        string file = Path.Combine(_folder, "new", "deeper", "key");
        DurableFile.Create(file, "secret"u8, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Assert.Equal("secret"u8.ToArray(), File.ReadAllBytes(file));
        Assert.Equal([file], Directory.EnumerateFiles(_folder, "*", SearchOption.AllDirectories));
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
    }

    [Fact]
    public void A_file_that_exists_is_left_as_it_is()
    {
        string file = Path.Combine(_folder, "key");
        DurableFile.Create(file, "first"u8);
        Assert.Throws<IOException>(() => DurableFile.Create(file, "second"u8));
        Assert.Equal("first"u8.ToArray(), File.ReadAllBytes(file));
        Assert.Single(Directory.EnumerateFiles(_folder));
    }

    [Fact]
    [LinuxOnly]
    public void A_folder_that_is_not_there_cannot_be_synced()
    {
        Assert.Contains(
            "missing", Assert.Throws<IOException>(() => DurableFile.SyncFolder(Path.Combine(_folder, "missing"))).Message,
            StringComparison.Ordinal);
    }
}
