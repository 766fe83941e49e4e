using System.Diagnostics;

namespace Walrus.Scenario.Tests.Server.Watching;

/// <summary>Uses Prometheus to evaluate the rules of <c>deploy/alerts.yml</c> against a server's metrics.</summary>
internal static class AlertRules
{
    /// <summary>Checks which alerts are active, including those that have not been active long enough to fire.</summary>
    /// <param name="before">The metrics of the preceding minutes.</param>
    /// <param name="expected">The alerts that should be raised.</param>
    /// <returns>An empty string if exactly these alerts are raised, otherwise the output of Prometheus.</returns>
    public static async Task<string> CompareAsync(string file, Scrape before, Scrape now, IEnumerable<string> expected)
    {
        IEnumerable<string> series =
            from measured in now.Values
            where measured.Key.StartsWith("walrus_", StringComparison.Ordinal)
            let past = string.Join(' ', Enumerable.Repeat(before.Values.GetValueOrDefault(measured.Key, "_"), 5))
            select $"      - {{series: '{measured.Key}', values: '{past} {measured.Value}'}}";
        IEnumerable<string> alerts = expected.Select(static name => $$"""{labels: '{alertname="{{name}}"}', value: 1}""");
        string test = $"""
            rule_files: ['{file}']
            tests:
              - interval: 1m
                promql_expr_test:
                  - expr: group by (alertname) (ALERTS)
                    eval_time: 5m
                    exp_samples: [{string.Join(", ", alerts)}]
                input_series:
            {string.Join('\n', series)}
            """;
        string path = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(path, test);
            ProcessTextOutput run = await Process.RunAndCaptureTextAsync("promtool", ["test", "rules", path]);
            return run.ExitStatus.ExitCode == 0 ? "" : run.StandardOutput + run.StandardError;
        }
        finally
        {
            File.Delete(path);
        }
    }
}
