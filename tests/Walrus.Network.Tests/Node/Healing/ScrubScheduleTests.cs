using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Walrus.Core.Identifiers;
using Walrus.Network.Support.Grains.Networks;
using Walrus.Node.Healing;
using Walrus.Runtime.Nodes;
using Walrus.Storage;
using Walrus.Storage.Devices;
using Walrus.Storage.Slivers;
using Walrus.Storage.Slivers.Embedded;
using Walrus.Support.Stores;
using Walrus.Testing;

namespace Walrus.Network.Tests.Node.Healing;

/// <summary>Tests when the scrub runs, and which stores share a rate limit.</summary>
public sealed class ScrubScheduleTests
{
    private readonly FakeTimeProvider _time = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_crash_does_not_restart_a_scrub_pass_or_shorten_the_pause_between_passes()
    {
        const int Segments = 5;
        MemoryDevice disk = new();
        await using (EmbeddedSliverStore store = await OpenAsync(disk))
        {
            for (int seed = 0; seed < Segments; seed++)
                await store.PutMetadataAsync(new BlobId(Content.Of(seed, 32)), new byte[600], Test);
        }

        int reads = 0;
        ScrubCallbacks counting = new((_, _) => new ValueTask(Task.FromResult(reads++)), (damage, _) => throw damage);
        for (int start = 0; start < Segments; start++)
            Assert.Null(await StepAndCrashAsync());
        Assert.Equal(Segments, (await StepAndCrashAsync())!.Entries);

        _time.Advance(TimeSpan.FromDays(29));
        await StepAndCrashAsync();
        Assert.Equal(Segments, reads);
        _time.Advance(TimeSpan.FromDays(1));
        await StepAndCrashAsync();
        Assert.Equal(Segments + 1, reads);

        async Task<ScrubReport?> StepAndCrashAsync()
        {
            await using EmbeddedSliverStore store = await OpenAsync(disk);
            ScrubReport? totals = await new StoreScrub(store, ScrubPlan.Default.Pause, _time).StepAsync(counting, Test);
            disk = disk.Copy();
            return totals;
        }
    }

    [Fact]
    public async Task Damage_found_by_a_read_starts_a_scrub_pass()
    {
        await using EmbeddedSliverStore store = await OpenAsync(new MemoryDevice());
        StoreScrub scrub = new(store, ScrubPlan.Default.Pause, _time);
        await scrub.StepAsync(new((_, _) => ValueTask.CompletedTask, (damage, _) => throw damage), Test);
        await store.PutSliverAsync(default, new byte[10], Test);
        await store.RotAsync(1, seed: 1, Test);
        Assert.False(scrub.HasWork);

        await Assert.ThrowsAsync<SliverCorruptedException>(async () => await store.ReadSliverAsync(default, Test));
        Assert.True(scrub.HasWork);
    }

    [Fact]
    public async Task A_read_error_starts_one_scrub_pass_although_the_read_got_its_slivers()
    {
        int errors = 0;
        FaultyDevice disk = new(new MemoryDevice(), operation =>
            operation.Kind == DeviceOperationKind.Read && errors-- > 0 ? new DeviceFault(DeviceFaultKind.Error) : default);
        await using EmbeddedSliverStore store = await OpenAsync(disk);
        await store.PutSliverAsync(default, new byte[10], Test);
        StoreScrub scrub = new(store, ScrubPlan.Default.Pause, _time);
        await FinishPassAsync();

        errors = 1;
        using StoredSlivers slivers = await store.ReadSliversAsync([default], Test);

        Assert.True(slivers.TryGet(0, out ReadOnlyMemory<byte> _));
        Assert.True(scrub.HasWork);
        await FinishPassAsync();
        Assert.False(scrub.HasWork);

        async Task FinishPassAsync()
        {
            do
                await scrub.StepAsync(new((_, _) => ValueTask.CompletedTask, (damage, _) => throw damage), Test);
            while (scrub.IsRunning);
        }
    }

    [Fact]
    public async Task The_scrub_pauses_during_a_challenge_and_does_not_burst_afterwards()
    {
        bool isChallenged = true;
        ScrubPace pace = new(new ScrubOptions { BytesPerSecond = 1 << 20, Time = _time }, () => isChallenged);
        Task waiting = pace.KeepAsync(bytes: 0, Test).AsTask();
        _time.Advance(TimeSpan.FromHours(1));
        Assert.False(waiting.IsCompleted);

        isChallenged = false;
        await Until("it continues", () =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return waiting.IsCompleted;
        });
        Assert.False(pace.KeepAsync(bytes: 1 << 30, Test).AsTask().IsCompleted);
    }

    [Fact, Scenario]
    public async Task Nodes_on_one_disk_share_the_default_scrub_rate_but_not_a_configured_rate()
    {
        Queue<ISliverStore> stores = new([await OpenAsync(new MemoryDevice()), await OpenAsync(new MemoryDevice())]);
        await using WalrusNetwork network = await WalrusNetwork.StartAsync(new() { Nodes = 2, CreateStore = stores.Dequeue });

        Assert.Equal((1, 2), (CountBudgets(ScrubPlan.Default), CountBudgets(new ScrubPlan(ScrubPlan.DefaultBytesPerSecond))));

        int CountBudgets(ScrubPlan plan) => network.Services(0).GetRequiredService<LocalNodes>().All
            .SelectMany(node => new NodeScrub(node, plan, _time).Parts).DistinctBy(static part => part.Budget).Count();
    }

    private static ValueTask<EmbeddedSliverStore> OpenAsync(IStorageDevice disk) =>
        EmbeddedSliverStore.OpenAsync(disk, null, new() { SegmentBytes = 1000 }, Test);
}
