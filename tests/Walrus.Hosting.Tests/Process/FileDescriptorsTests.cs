using Walrus.Hosting.Options;
using Walrus.Hosting.Process;

namespace Walrus.Hosting.Tests;

public sealed class FileDescriptorsTests
{
    [Fact]
    public void The_start_says_that_the_limit_is_too_low_or_low()
    {
        List<string> warnings = [];
        string refusal = Assert.Throws<OptionException>(() => FileDescriptors.Require(256, nodes: 10, warnings.Add)).Message;
        Assert.StartsWith("This process may open 256 files, and 10 storage nodes need ", refusal, StringComparison.Ordinal);
        Assert.Empty(warnings);
        FileDescriptors.Require(1024, nodes: 10, warnings.Add);
        Assert.StartsWith("This process may open only 1024 files", Assert.Single(warnings), StringComparison.Ordinal);
        FileDescriptors.Require(4096, nodes: 10, warnings.Add);
        Assert.Single(warnings);
    }

    [Fact]
    public void The_system_says_how_many_there_may_be_and_are()
    {
        int before = FileDescriptors.Count();
        using TemporaryFolder folder = new();
        FileStream[] files = [.. Enumerable.Range(0, 50).Select(index => File.Create(folder.File($"{index}")))];
        Assert.InRange(FileDescriptors.Count(), before + 25, FileDescriptors.Limit);
        foreach (FileStream file in files)
            file.Dispose();
    }
}
