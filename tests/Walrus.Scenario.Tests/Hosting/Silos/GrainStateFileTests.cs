using Orleans.TestingHost;
using Walrus.Hosting.Silos;
using Walrus.Network.Support.Hosting.Orleans;

namespace Walrus.Scenario.Tests.Hosting.Silos;

/// <summary>Checks that problems with the grain state file never prevent a server from working.</summary>
public sealed class GrainStateFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = Sqlite.CreateFolder();
    private readonly List<string> _warnings = [];

    private string File => _folder.Of(OrleansDefaults.FileName);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_corrupt_file_is_renamed_and_one_warning_is_logged()
    {
        byte[] noise = new byte[4096];
        new Random(1).NextBytes(noise);
        System.IO.File.WriteAllBytes(File, noise);
        Assert.True(new GrainStateFile(File).TryPrepare(_warnings.Add));
        Assert.Contains(File, Assert.Single(_warnings), StringComparison.Ordinal);
        Assert.Equal(noise, System.IO.File.ReadAllBytes(File + ".damaged"));
        Assert.True(new GrainStateFile(File).TryPrepare(_warnings.Add));
        Assert.Single(_warnings);
    }

    [Fact]
    public void TryPrepare_returns_false_and_warns_when_the_file_cannot_be_created()
    {
        Directory.CreateDirectory(File);
        Assert.False(new GrainStateFile(File).TryPrepare(_warnings.Add));
        Assert.Single(_warnings);
    }

    [Fact]
    public void Preparing_an_up_to_date_file_does_not_modify_it()
    {
        GrainStateFile file = new(File);
        Assert.True(file.TryPrepare(_warnings.Add));
        Sqlite.Close(File);
        DateTime written = System.IO.File.GetLastWriteTimeUtc(File);
        byte[] before = System.IO.File.ReadAllBytes(File);
        Assert.True(file.TryPrepare(_warnings.Add));
        Sqlite.Close(File);
        Assert.Equal(written, System.IO.File.GetLastWriteTimeUtc(File));
        Assert.Equal(before, System.IO.File.ReadAllBytes(File));
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task Grains_keep_working_when_the_file_is_corrupted_at_run_time()
    {
        await using InProcessTestCluster cluster = await TestSilo.StartAsync(_folder.Path);
        Assert.Equal(1, await cluster.Client.GetGrain<ICounterGrain>("a").AddAsync(1));
        Sqlite.Close(File);
        foreach (string companion in new[] { "-wal", "-shm" })
            System.IO.File.Delete(File + companion);
        System.IO.File.WriteAllBytes(File, new byte[16384]);
        Assert.Equal(3, await cluster.Client.GetGrain<ICounterGrain>("a").AddAsync(2));
        Assert.Equal(1, await cluster.Client.GetGrain<ICounterGrain>("b").AddAsync(1));
        Assert.Equal(3, await cluster.Client.GetGrain<ICounterGrain>("b").AddAsync(2));
    }
}
