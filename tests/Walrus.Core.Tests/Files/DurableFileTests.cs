using Walrus.Core.Files;

namespace Walrus.Core.Tests.Files;

public sealed class DurableFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("walrus-durable-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Create_writes_the_contents_and_mode_and_leaves_no_temporary_file()
    {
        string file = Path.Combine(_folder, "new", "deeper", "key");
        DurableFile.Create(file, "secret"u8, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Assert.Equal("secret"u8.ToArray(), File.ReadAllBytes(file));
        Assert.Equal([file], Directory.EnumerateFiles(_folder, "*", SearchOption.AllDirectories));
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
    }

    [Fact]
    public void Create_throws_and_does_not_overwrite_an_existing_file()
    {
        string file = Path.Combine(_folder, "key");
        DurableFile.Create(file, "first"u8);
        Assert.Throws<IOException>(() => DurableFile.Create(file, "second"u8));
        Assert.Equal("first"u8.ToArray(), File.ReadAllBytes(file));
        Assert.Single(Directory.EnumerateFiles(_folder));
    }

    [Fact]
    public void Replace_keeps_the_old_contents_until_the_new_ones_are_complete()
    {
        string file = Path.Combine(_folder, "note");
        DurableFile.Replace(file, "first");
        DurableFile.Replace(file, "second");
        Assert.Throws<IOException>(() => DurableFile.Replace(file, static stream =>
        {
            stream.Write("an unfinished text"u8);
            throw new IOException("The disk is full.");
        }));
        Assert.Equal("second", File.ReadAllText(file));

        DurableFile.Replace(file, static stream => stream.Write("third"u8));
        Assert.Equal("third", File.ReadAllText(file));
        Assert.Equal([file], Directory.GetFiles(_folder));
    }

    [Fact]
    [LinuxOnly]
    public void Syncing_a_missing_folder_throws()
    {
        Assert.Contains(
            "missing", Assert.Throws<IOException>(() => DurableFile.SyncFolder(Path.Combine(_folder, "missing"))).Message,
            StringComparison.Ordinal);
    }
}
