namespace Walrus.Benchmarks.Features.Rig;

/// <summary>One run of a group of rows, at one size and with a folder of its own.</summary>
internal sealed class Trial(Bench bench, int size, Action<Measurement> record) : IDisposable
{
    /// <summary>The number of calls in a row that <see cref="RepeatAsync"/> times.</summary>
    public const int Repeats = 20;

    private readonly string _folder = bench.CreateFolder();

    public Bench Bench => bench;

    public int Size => size;

    /// <summary>A name for a bucket or a site that no other trial has.</summary>
    public string Name => Path.GetFileName(_folder);

    public string PathOf(string name) => Path.Combine(_folder, name);

    /// <summary>Times a call whose job grows with the size.</summary>
    public Task<Measurement> TimeAsync(string row, Func<Task> call, Measurement? baseline = null) =>
        RecordAsync(row, call, baseline, hasFixedJob: false);

    /// <summary>Times a call whose job is the same at every size.</summary>
    public Task<Measurement> TimeFixedAsync(string row, Func<Task> call, Measurement? baseline = null) =>
        RecordAsync(row, call, baseline, hasFixedJob: true);

    /// <summary>Times many runs of a short call whose job is the same at every size. Each run gets another index below the size.</summary>
    public async Task<Measurement> RepeatAsync(string row, Func<int, Task> call, Measurement? baseline = null)
    {
        await call(0);
        return await TimeFixedAsync($"{row} ({Repeats} times)", async () =>
        {
            for (long run = 0; run < Repeats; run++)
                await call((int)(run * size / Repeats));
        }, baseline);
    }

    /// <summary>Makes a call for every index below the size, eight at a time.</summary>
    public Task ForEachAsync(Func<int, Task> call) =>
        Parallel.ForAsync(0, size, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (index, _) => await call(index));

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private async Task<Measurement> RecordAsync(string row, Func<Task> call, Measurement? baseline, bool hasFixedJob)
    {
        Measurement measurement = await FamilyMeter.MeasureAsync(row, call) with { Baseline = baseline, HasFixedJob = hasFixedJob };
        record(measurement);
        return measurement;
    }
}
