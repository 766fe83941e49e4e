using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;
using Walrus.Core.Files;

namespace Walrus.Runtime.Operations.Outlook;

/// <summary>Hourly readings of the last five weeks. It is not thread-safe.</summary>
/// <param name="file">The file, with one line per reading: Unix time, amount and series. If null, readings stay in memory.</param>
/// <param name="logger">The logger for reporting damaged lines.</param>
internal sealed partial class OutlookHistory(string? file, ILogger<OutlookHistory> logger)
{
    public const string FileName = "outlook.txt";

    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);
    private static readonly long LatestSeconds = DateTimeOffset.MaxValue.ToUnixTimeSeconds();

    private Dictionary<string, List<Reading>>? _series;
    private bool _hasChanged;

    /// <summary>Records the reading if one is due, and returns all readings of the series, oldest first.</summary>
    public IReadOnlyList<Reading> Add(string name, Reading reading)
    {
        _series ??= Load();
        _hasChanged |= Append(_series, name, reading);
        return _series[name];
    }

    /// <summary>Returns the amount in the latest reading of a series, or null if there is none.</summary>
    public double? FindLast(string name)
    {
        _series ??= Load();
        return _series.GetValueOrDefault(name) is [.., var last] ? last.Left : null;
    }

    /// <summary>Saves the readings if they have changed.</summary>
    public void Save()
    {
        if (file is null || _series is null || !_hasChanged)
            return;
        IEnumerable<string> lines =
            from series in _series
            from reading in series.Value
            select string.Create(CultureInfo.InvariantCulture, $"{reading.At.ToUnixTimeSeconds()} {reading.Left} {series.Key}\n");
        DurableFile.Replace(file, stream => stream.Write(Encoding.UTF8.GetBytes(string.Concat(lines))));
        _hasChanged = false;
    }

    private static bool Append(Dictionary<string, List<Reading>> series, string name, Reading reading)
    {
        if (!series.TryGetValue(name, out List<Reading>? readings))
            series[name] = readings = [];

        // Readings from the future were taken by a clock that has since been set back.
        readings.RemoveAll(old => old.At > reading.At || reading.At - old.At > Forecast.LongestWindow);
        if (readings is [.., var last] && reading.At - last.At < Interval)
            return false;
        readings.Add(reading);
        return true;
    }

    private Dictionary<string, List<Reading>> Load()
    {
        Dictionary<string, List<Reading>> series = [];
        if (!File.Exists(file))
            return series;

        int damaged = 0;
        foreach (string line in File.ReadLines(file))
        {
            if (line.Split(' ', 3) is [var time, var amount, var name] && Parse(time, amount) is { } reading)
                Append(series, name, reading);
            else
                damaged++;
        }

        if (damaged > 0)
            LogDamaged(logger, damaged, file);
        return series;
    }

    private static Reading? Parse(string time, string amount)
    {
        if (!long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out long seconds) || seconds > LatestSeconds)
            return null;
        if (!double.TryParse(amount, CultureInfo.InvariantCulture, out double left) || !double.IsFinite(left))
            return null;
        return new Reading(DateTimeOffset.FromUnixTimeSeconds(seconds), left);
    }

    [LoggerMessage(1, LogLevel.Warning, "Skipped {Count} damaged lines of {File}. Forecasts use the other readings.")]
    private static partial void LogDamaged(ILogger logger, int count, string file);
}
