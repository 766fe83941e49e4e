using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Hardware;
using Walrus.Hosting.Options;

namespace Walrus.Network.Tests.Hosting.Disks;

public sealed class DiskPatternsTests
{
    [Theory]
    [InlineData("/mnt/disk{1...3}", "/mnt/disk1 /mnt/disk2 /mnt/disk3")]
    [InlineData("/mnt/disk{9..11}/s3", "/mnt/disk9/s3 /mnt/disk10/s3 /mnt/disk11/s3")]
    [InlineData("d{09...11}", "d09 d10 d11")]
    [InlineData("sd{b...d}", "sdb sdc sdd")]
    [InlineData("{a,b}/{1...2}", "a/1 a/2 b/1 b/2")]
    [InlineData("{uuid}/{1...b}", "{uuid}/{1...b}")]
    public void A_pattern_stands_for_its_folders(string pattern, string folders) =>
        Assert.Equal(folders.Split(' '), DiskPatterns.Expand(pattern));

    [Theory]
    [InlineData("d{4...1}", "Write {1...4}.")]
    [InlineData("d{1...999999999}{1...999999999}", "more than 1000 disks")]
    public void An_impossible_range_is_refused(string pattern, string cause) =>
        Assert.Contains(cause, Assert.Throws<OptionException>(() => DiskPatterns.Expand(pattern)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_name_of_an_existing_folder_is_not_a_pattern()
    {
        using TemporaryFolder root = new();
        string folder = Directory.CreateDirectory(root.Of("d{1...2}")).FullName;
        Assert.Equal([folder], DiskPatterns.Expand(folder));
    }

    [Fact]
    public void The_disks_option_takes_ranges()
    {
        IConfiguration configuration = new ConfigurationBuilder().AddInMemoryCollection([new("Walrus:Disks", "d{1...2},e")]).Build();
        Assert.Equal(["d1", "d2", "e"], ServerOptions.From(configuration).Disks!.Select(Path.GetFileName));
    }
}
