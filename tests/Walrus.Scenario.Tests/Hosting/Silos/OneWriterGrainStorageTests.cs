using Microsoft.Extensions.DependencyInjection;
using Orleans.Storage;
using Orleans.TestingHost;
using Walrus.Hosting.Silos;
using Walrus.Network.Support.Hosting.Orleans;

namespace Walrus.Scenario.Tests.Hosting.Silos;

public sealed class OneWriterGrainStorageTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly HeldStorage _held = new();

    [Fact]
    public async Task Writes_and_clears_run_one_at_a_time_in_order()
    {
        using OneWriterGrainStorage storage = new(_held);
        Task[] writes =
        [
            storage.WriteStateAsync("a", Id(0), new GrainState<int>()),
            storage.ClearStateAsync("b", Id(0), new GrainState<int>()),
            storage.WriteStateAsync("c", Id(1), new GrainState<int>()),
        ];
        Assert.Equal(["write a"], _held.Begun);
        _held.End(0);
        await writes[0].WaitAsync(Patience);
        await _held.BegunAsync(2);
        Assert.Equal(["write a", "clear b"], _held.Begun);
        Assert.False(writes[1].IsCompleted);
        _held.End(1);
        await _held.BegunAsync(3);
        _held.End(2);
        await Task.WhenAll(writes).WaitAsync(Patience);
        Assert.Equal(["write a", "clear b", "write c"], _held.Begun);
    }

    [Fact]
    public async Task Reads_do_not_wait_for_writes()
    {
        using OneWriterGrainStorage storage = new(_held);
        Task write = storage.WriteStateAsync("a", Id(0), new GrainState<int>());
        await storage.ReadStateAsync("a", Id(1), new GrainState<int>()).WaitAsync(Patience);
        Assert.Equal(["write a", "read a"], _held.Begun);
        _held.End(0);
        await write.WaitAsync(Patience);
    }

    [Fact]
    public async Task A_failed_write_does_not_affect_later_writes()
    {
        using OneWriterGrainStorage storage = new(_held);
        Task first = storage.WriteStateAsync("a", Id(0), new GrainState<int>()),
            second = storage.WriteStateAsync("b", Id(0), new GrainState<int>());
        _held.Fail(0, new InconsistentStateException("stale"));
        await Assert.ThrowsAsync<InconsistentStateException>(() => first).WaitAsync(Patience);
        await _held.BegunAsync(2);
        _held.End(1);
        await second.WaitAsync(Patience);
    }

    [Fact]
    public async Task Concurrent_writes_from_many_grains_to_one_file_all_succeed()
    {
        using TemporaryFolder folder = Sqlite.CreateFolder();
        await using InProcessTestCluster cluster = await TestSilo.StartAsync(folder.Path);
        Assert.IsType<DerivedGrainStorage>(cluster.Silos[0].ServiceProvider.GetRequiredKeyedService<IGrainStorage>("Default"));
        int[] sums = await Task.WhenAll(Enumerable.Range(0, 40).Select(i => cluster.Client.GetGrain<ICounterGrain>($"{i}").AddAsync(i)))
            .WaitAsync(Patience);
        Assert.Equal(Enumerable.Range(0, 40), sums);
    }

    private static GrainId Id(int number) => GrainId.Create("counter", $"{number}");

    /// <summary>
    /// Records each operation as it starts. Writes stay pending until the test completes them, and reads complete immediately.
    /// </summary>
    private sealed class HeldStorage : IGrainStorage
    {
        private readonly Lock _lock = new();
        private readonly List<string> _begun = [];
        private readonly List<TaskCompletionSource> _writes = [];
        private TaskCompletionSource _moved = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public string[] Begun
        {
            get
            {
                lock (_lock)
                    return [.. _begun];
            }
        }

        public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState)
        {
            Begin($"read {stateName}");
            return Task.CompletedTask;
        }

        public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) => Hold($"write {stateName}");

        public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) => Hold($"clear {stateName}");

        public void End(int write) => _writes[write].SetResult();

        public void Fail(int write, Exception failure) => _writes[write].SetException(failure);

        public async Task BegunAsync(int count)
        {
            while (true)
            {
                Task moved;
                lock (_lock)
                {
                    if (_begun.Count >= count)
                        return;
                    moved = _moved.Task;
                }
                await moved.WaitAsync(Patience);
            }
        }

        private Task Hold(string what)
        {
            TaskCompletionSource write = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _writes.Add(write);
            Begin(what);
            return write.Task;
        }

        private void Begin(string what)
        {
            TaskCompletionSource moved;
            lock (_lock)
            {
                _begun.Add(what);
                (moved, _moved) = (_moved, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            }
            moved.SetResult();
        }
    }
}
