using System.Globalization;
using System.Text.Json;

namespace Walrus.Benchmarks.Network;

/// <summary>
/// <c>network --against PATH</c> compares the startup time, writes, reads and memory use of this build with another build. Both servers run
/// side by side and the load alternates between them, so that background activity affects both equally.
/// </summary>
internal sealed class BuildComparison(NetworkBenchmarkOptions options, string folder)
{
    private const int Nodes = 10;
    private const int Clients = 8;
    private const int Rounds = 4;
    private const int Small = 1000, Medium = 1_000_000, Large = 20_000_000;

    private static readonly RequestRow[] Requests =
    [
        new("store-1k", Small, Count: 12), new("store-1m", Medium, Count: 12), new("rate-1k", Small, Count: 64, InFlight: Clients),
        new("store-20m", Large, Count: 4), new("store-100m", 5 * Large, Count: 4),
        new("read-1k", Small, Count: 600, IsRead: true), new("read-1m", Medium, Count: 50, IsRead: true),
        new("read-20m", Large, Count: 12, IsRead: true),
    ];

    private readonly List<Figure> _figures = [];
    private readonly List<Contender> _contenders = [];
    private int _shards;

    /// <summary>The rows, in the order in which they run.</summary>
    public static string[] Rows { get; } =
        ["ready", "first-store", "first-20", .. Requests.Select(static row => row.Name), "memory", "memory-idle", "cold-read-1m"];

    public async Task RunAsync()
    {
        Say($"{"row",-12} {"shards",6}  {"figure",-14} {"this",9} {"other",9} {"ratio",6}");
        foreach (int shards in options.Shards)
        {
            _shards = shards;
            try
            {
                await StartAsync();
                await MeasureWarmAsync();
                await MeasureMemoryAsync();
                await MeasureColdReadsAsync();
            }
            finally
            {
                foreach (Contender contender in _contenders)
                {
                    await contender.Server.DisposeAsync();
                    Directory.Delete(contender.Server.Folder, recursive: true);
                }
                _contenders.Clear();
            }
        }
        if (options.Json)
            Console.WriteLine(JsonSerializer.Serialize(_figures, JsonSerializerOptions.Web));
    }

    /// <summary>Starts the servers. Each one receives its first writes right after it starts, before the other server is started.</summary>
    private async Task StartAsync()
    {
        foreach (string program in new[] { options.Server, options.Against }.OfType<string>())
        {
            string data = Path.Combine(folder, $"{_contenders.Count}");
            var contender = new Contender(await ServerUnderTest.StartAsync(program, data, Nodes, _shards, options.Port));
            _contenders.Add(contender);
            await contender.MeasureAsync(() => contender.Load(Small).StoreAsync(Wants("first-20") ? 20 : 1, inFlight: 1));
        }
        Report("ready", "ms", static contender => contender.Server.StartTime.TotalMilliseconds);
        Report("first-store", "ms", static contender => contender.Times[0].TotalMilliseconds);
        Report("first-20", "mean ms", static contender => contender.Times.Average(static time => time.TotalMilliseconds));
        Report("first-20", "processor ms", static contender => contender.CpuMs);
    }

    private async Task MeasureWarmAsync()
    {
        RequestRow[] rows = [.. Requests.Where(row => Wants(row.Name))];
        // The JIT optimizes methods based on call counts, and each request makes more calls when there are more shards.
        int warmUp = rows.All(static row => row.IsRead) ? 0 : Scale(options.WarmUp * 2000 / _shards);
        foreach (Contender contender in _contenders)
            await contender.MeasureAsync(() => contender.Load(Small).StoreAsync(warmUp, Clients));
        foreach (RequestRow row in rows)
            await MeasureAsync(row);
    }

    private async Task MeasureAsync(RequestRow row)
    {
        int count = Scale(row.Count);
        foreach (Contender contender in _contenders)
        {
            await contender.Load(row.Size).StoreAsync(Scale(row.Size > Large ? 4 : 8), inFlight: 1);
            await contender.MeasureAsync(() => contender.Load(row.Size).ReadAsync(row.IsRead ? Rounds * count : 0, inFlight: 2));
            contender.Reset();
        }
        for (int round = 0; round < Rounds; round++)
        {
            foreach (Contender contender in _contenders)
            {
                BlobLoad load = contender.Load(row.Size);
                await contender.MeasureAsync(() => row.IsRead ? load.ReadAsync(count, row.InFlight) : load.StoreAsync(count, row.InFlight));
            }
        }
        if (row.InFlight > 1)
            Report(row.Name, "a second", static contender => contender.Times.Count / contender.Wall.TotalSeconds);
        else
            Report(row.Name, "p50 ms", static contender => contender.MedianMs);
        Report(row.Name, "processor ms", static contender => contender.CpuMs);
    }

    private async Task MeasureMemoryAsync()
    {
        if (!Wants("memory") && !Wants("memory-idle"))
            return;
        int size = options.MemoryBlobMegabytes * Medium;
        List<Task<long>> idle = [];
        foreach (Contender contender in _contenders)
        {
            contender.Reset();
            await contender.MeasureAsync(() => contender.Load(size).StoreAsync(Clients * Scale(8), Clients));
            if (Wants("memory-idle"))
                idle.Add(contender.Server.MemoryAfterAsync(TimeSpan.FromMinutes(1)));
        }
        Report("memory", "peak MB", static contender => contender.Server.PeakMemory() / 1e6);
        Report("memory", "MB/s stored", contender => (double)size * contender.Times.Count / contender.Wall.TotalSeconds / 1e6);
        long[] resident = await Task.WhenAll(idle);
        Report("memory-idle", "MB after 60 s", contender => resident[_contenders.IndexOf(contender)] / 1e6);
    }

    /// <summary>Measures the first read of each blob after a restart, once reads of other blobs have warmed up the JIT.</summary>
    private async Task MeasureColdReadsAsync()
    {
        const int Blobs = 12;
        if (!Wants("cold-read-1m"))
            return;
        foreach (Contender contender in _contenders)
        {
            BlobLoad load = contender.Load(Medium);
            await contender.MeasureAsync(() => load.StoreAsync(Math.Max(0, 2 * Blobs - load.Count), inFlight: 2));
            await contender.Server.RestartAsync();
            for (int blob = 0; blob < Blobs; blob++)
                await contender.MeasureAsync(() => load.ReadOneAsync(blob, times: 8));
            contender.Reset();
        }
        for (int blob = Blobs; blob < 2 * Blobs; blob++)
        {
            foreach (Contender contender in _contenders)
                await contender.MeasureAsync(() => contender.Load(Medium).ReadOneAsync(blob, times: 1));
        }
        Report("cold-read-1m", "p50 ms", static contender => contender.MedianMs);
    }

    private bool Wants(string row) => options.Rows?.Contains(row) ?? true;

    private int Scale(int count) => options.Short ? count / 4 : count;

    private void Report(string row, string name, Func<Contender, double> valueOf)
    {
        if (!Wants(row))
            return;
        var figure = new Figure(row, _shards, name, valueOf(_contenders[0]), _contenders is [_, Contender other] ? valueOf(other) : null);
        _figures.Add(figure);
        Say($"{row,-12} {_shards,6}  {name,-14} {figure.Value,9:F1} {figure.Other,9:F1} {figure.Ratio,6:F2}");
    }

    private void Say(FormattableString line)
    {
        if (!options.Json)
            Console.WriteLine(line.ToString(CultureInfo.InvariantCulture));
    }

    private sealed record RequestRow(string Name, int Size, int Count, int InFlight = 1, bool IsRead = false);

    private sealed record Figure(string Row, int Shards, string Name, double Value, double? Other)
    {
        public double? Ratio => Other > 0 ? Value / Other : null;
    }

    /// <summary>The server of one build, and its measurements for the current row.</summary>
    private sealed class Contender(ServerUnderTest server)
    {
        private readonly Dictionary<int, BlobLoad> _loads = [];
        private TimeSpan _cpu;

        public ServerUnderTest Server => server;

        public List<TimeSpan> Times { get; } = [];

        public TimeSpan Wall { get; private set; }

        public double MedianMs => Times.Order().ElementAt(Times.Count / 2).TotalMilliseconds;

        public double CpuMs => _cpu.TotalMilliseconds / Times.Count;

        public BlobLoad Load(int size) => _loads.GetValueOrDefault(size) ?? (_loads[size] = new BlobLoad(server.Gateway, size));

        public async Task MeasureAsync(Func<Task<TimeSpan[]>> requests)
        {
            ServerCost cost = await server.MeasureAsync(async () => Times.AddRange(await requests()));
            Wall += cost.Wall;
            _cpu += cost.Cpu;
        }

        public void Reset()
        {
            Times.Clear();
            Wall = _cpu = TimeSpan.Zero;
        }
    }
}
