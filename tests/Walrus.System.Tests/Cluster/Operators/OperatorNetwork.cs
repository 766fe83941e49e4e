using Walrus.Core.Bcs;
using Walrus.Ledger.Networks;
using Walrus.Support.Hosts;

namespace Walrus.System.Tests.Cluster.Operators;

/// <summary>
/// A network with a host for each operator and one for clients. The operators' logs are interleaved with the test's output.
/// </summary>
internal sealed class OperatorNetwork(HostNetwork hosts, TestHost client, ITestOutputHelper output) : IAsyncDisposable
{
    private static readonly TimeSpan WaitLimit = TimeSpan.FromMinutes(7);

    private readonly List<OperatorHost> _operators = [];
    private readonly Dictionary<OperatorHost, int> _writtenLines = [];

    public HostNetwork Hosts => hosts;

    public TestHost Client => client;

    public IReadOnlyList<OperatorHost> Operators => _operators;

    /// <summary>The machine's load average over the last minute.</summary>
    public static string MachineLoad => File.ReadAllText("/proc/loadavg").Split(' ')[0];

    public static async Task<OperatorNetwork> CreateAsync(ITestOutputHelper output)
    {
        HostNetwork hosts = await HostNetwork.CreateAsync();
        return new OperatorNetwork(hosts, await hosts.AddHostAsync("client"), output);
    }

    /// <summary>Adds an operator on a new, empty host.</summary>
    public async Task<OperatorHost> AddAsync()
    {
        OperatorHost added = new(await hosts.AddHostAsync($"op-{_operators.Count}"), client);
        lock (_writtenLines)
            _operators.Add(added);
        return added;
    }

    /// <summary>Founds and starts a network of 100 shards. The first operator assembles the genesis from all public files.</summary>
    public async Task FoundAsync(int operators, string epoch, Release? release = null, Func<Genesis, Genesis>? change = null)
    {
        while (_operators.Count < operators)
            (await AddAsync()).Release = release ?? Release.Current;
        await Task.WhenAll(_operators.Select(static each => each.InitAsync()));
        OperatorHost founder = _operators[0];
        foreach (OperatorHost other in _operators.Skip(1))
            Copy($"{other.Name}.json", other, founder);
        string files = string.Join(' ', _operators.Select(static each => $"--operator {each.Name}.json"));
        Note(await founder.RunAsync(
            $"walrus genesis --ordering committee {files} --out genesis.bin --n-shards 100 --epoch {epoch} --clock-skew 100ms"));
        string genesis = Path.Combine(founder.Host.Folder, "genesis.bin");
        if (change?.Invoke(BcsFormat.FromBytes<Genesis>(await File.ReadAllBytesAsync(genesis))) is { } changed)
            await File.WriteAllBytesAsync(genesis, BcsFormat.ToBytes(changed));
        foreach (OperatorHost other in _operators.Skip(1))
            Copy("genesis.bin", founder, other);
        await Task.WhenAll(_operators.Select(static each => each.StartAsync()));
        Note($"{operators} operators are ready.");
    }

    public static void Copy(string file, OperatorHost from, OperatorHost to) =>
        File.Copy(Path.Combine(from.Host.Folder, file), Path.Combine(to.Host.Folder, file));

    /// <summary>Waits for a condition, and logs how long that took.</summary>
    public async Task UntilAsync(string what, Func<Task<bool>> holds) =>
        Note($"After {(await Until(what, holds, limit: WaitLimit)).TotalSeconds:F1} s, {what}.");

    public void Note(string text)
    {
        WriteNewLog();
        output.WriteLine($"{new LogLine(TimeProvider.System.GetUtcNow(), "test", text.TrimEnd())} [load {MachineLoad}]");
    }

    public ValueTask DisposeAsync()
    {
        WriteNewLog();
        _operators.ForEach(static each => each.Dispose());
        return hosts.DisposeAsync();
    }

    private void WriteNewLog()
    {
        lock (_writtenLines)
        {
            List<LogLine> lines = [];
            foreach (OperatorHost each in _operators)
            {
                LogLine[] log = [.. each.Service?.Log ?? []];
                lines.AddRange(log.Skip(_writtenLines.GetValueOrDefault(each)));
                _writtenLines[each] = log.Length;
            }

            if (lines.Count > 0)
                output.WriteLine(string.Join('\n', lines.OrderBy(static line => line.Time)));
        }
    }
}
