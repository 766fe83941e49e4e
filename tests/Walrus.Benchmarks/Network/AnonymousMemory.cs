using System.Globalization;

namespace Walrus.Benchmarks.Network;

/// <summary>Samples the resident memory of a Linux process, without the page cache that it has mapped.</summary>
internal sealed class AnonymousMemory : IDisposable
{
    private readonly int _process;
    private readonly Timer _timer;
    private long _peak;

    public AnonymousMemory(int process)
    {
        _process = process;
        _timer = new Timer(_ => _peak = Math.Max(Read(), _peak), null, TimeSpan.Zero, TimeSpan.FromMilliseconds(100));
    }

    /// <summary>Returns the number of bytes currently in use, or 0 if the process has exited.</summary>
    public long Read()
    {
        try
        {
            return File.ReadLines($"/proc/{_process}/status")
                .Select(static line => line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
                .Where(static words => words is ["RssAnon:" or "RssShmem:", _, "kB"])
                .Sum(static words => long.Parse(words[1], CultureInfo.InvariantCulture) << 10);
        }
        catch (IOException)
        {
            return 0;
        }
    }

    /// <summary>Returns the highest sample since the last call.</summary>
    public long TakePeak() => Math.Max(Interlocked.Exchange(ref _peak, 0), Read());

    public void Dispose() => _timer.Dispose();
}
