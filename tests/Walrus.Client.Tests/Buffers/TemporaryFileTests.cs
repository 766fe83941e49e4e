using Walrus.Client.Buffers;

namespace Walrus.Client.Tests.Buffers;

public sealed class TemporaryFileTests
{
    [Fact]
    public void File_is_private_and_is_removed_after_disposal()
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
