using Walrus.Client.Buffers;

namespace Walrus.Client.Tests.Buffers;

public sealed class TemporaryFileTests
{
    [Fact]
    public void It_is_private_and_leaves_nothing_behind()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory();
        using (FileStream file = TemporaryFile.Create(folder.FullName))
        {
            file.WriteByte(7);
            file.Position = 0;
            Assert.Equal(7, file.ReadByte());
            if (!OperatingSystem.IsWindows())
            {
                Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file.SafeFileHandle));
                Assert.Empty(folder.GetFiles());
            }
        }

        Assert.Empty(folder.GetFiles());
        folder.Delete();
    }
}
