using System.Diagnostics;

namespace Walrus.Server.Tests.Watching;

/// <summary>The rules of <c>deploy/alerts.yml</c>, evaluated by Prometheus on what a server measured.</summary>
internal static class AlertRules
{
    /// <summary>Says which rules hold, whether or not they have held for long enough to fire.</summary>
    /// <param name="file">The rules.</param>
    /// <param name="before">What was measured for some minutes.</param>
    /// <param name="now">What is measured now.</param>
    /// <param name="expected">The alerts that should be raised.</param>
    /// <returns>Nothing when these are raised and no other, else what Prometheus says about it.</returns>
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
            using Process promtool = Process.Start(
                new ProcessStartInfo("promtool", ["test", "rules", path]) { RedirectStandardOutput = true, RedirectStandardError = true })!;
            Task<string> errors = promtool.StandardError.ReadToEndAsync();
            string output = await promtool.StandardOutput.ReadToEndAsync() + await errors;
            await promtool.WaitForExitAsync();
            return promtool.ExitCode == 0 ? "" : output;
        }
        finally
        {
            File.Delete(path);
        }
    }
}
