using Walrus.Hosting.Options;
using Walrus.Hosting.Transport;

namespace Walrus.Scenario.Tests.Hosting.Process;

public sealed class FileDescriptorsTests
{
    [Fact]
    public void Startup_fails_on_a_very_low_descriptor_limit_and_warns_on_a_low_limit()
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
    [LinuxOnly]
    public Task The_descriptor_count_grows_with_open_files_and_stays_within_the_limit() => OwnProcess.RunAsync(static () =>
    {
        // The runtime opens and closes files at any time, so the test can check only a lower bound.
        int before = FileDescriptors.Count();
        using TemporaryFolder folder = new();
        FileStream[] files = [.. Enumerable.Range(0, before + 1).Select(index => File.Create(folder.Of($"{index}")))];
        int after = FileDescriptors.Count();
        foreach (FileStream file in files)
            file.Dispose();
        Assert.InRange(after, files.Length, FileDescriptors.Limit);
    });
}
