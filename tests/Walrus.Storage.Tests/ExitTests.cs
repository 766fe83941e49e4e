using Walrus.Core.Platforms;
using Walrus.Storage.Slivers.Embedded;

namespace Walrus.Storage.Tests;

/// <summary>Checks that a process can exit while its stores are still closing, as a server does if it takes too long to stop.</summary>
[Suite(Suite.Crashes)]
public sealed class ExitTests
{
    private const int Code = 7;
    private const int Stores = 3;

    [Fact]
    public async Task A_process_returns_its_exit_code_while_stores_open_and_close()
    {
        for (int run = 0; run < 20; run++)
        {
            using TemporaryFolder folder = new();
            Assert.Equal(Code, await SecondProcess.RunExitingAsync(folder.Path, TestContext.Current.CancellationToken));
        }
    }

    /// <summary>Runs in the second process.</summary>
    internal static async Task ExitWhileBusyAsync(string folder)
    {
        int opened = 0;
        await Task.WhenAll(Enumerable.Range(0, Stores).Select(index => Task.Run(() => ReopenAsync(Path.Combine(folder, $"{index}")))));

        async Task ReopenAsync(string path)
        {
            while (true)
            {
                await using EmbeddedSliverStore store = await EmbeddedSliverStore.OpenAsync(path);
                if (Interlocked.Increment(ref opened) == 3 * Stores)
                    ProcessExit.Now(Code);
            }
        }
    }
}
