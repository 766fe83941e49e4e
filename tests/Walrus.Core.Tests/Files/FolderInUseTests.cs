using Walrus.Core.Files;

namespace Walrus.Core.Tests.Files;

public sealed class FolderInUseTests
{
    [Fact]
    public void No_write_creates_a_moved_folder_or_its_parent_again_while_it_is_in_use()
    {
        using TemporaryFolder root = new();
        string parent = root.Of("parent"), data = Path.Combine(parent, "data"), file = Path.Combine(data, "history", "file");
        DurableFile.CreateFolder(data);
        using (new FolderInUse(data + Path.DirectorySeparatorChar))
        {
            DurableFile.Replace(file, "first");
            Directory.Move(parent, root.Of("moved"));

            Assert.Throws<DirectoryNotFoundException>(() => DurableFile.Replace(file, "second"));
            Assert.False(Directory.Exists(parent));
        }

        DurableFile.Replace(file, "third");
        Assert.Equal("third", File.ReadAllText(file));
    }
}
