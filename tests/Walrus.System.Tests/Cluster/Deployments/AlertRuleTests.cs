using System.Text.RegularExpressions;

namespace Walrus.System.Tests.Cluster.Deployments;

/// <summary>Tests the rules in <c>deploy/alerts.yml</c> with Prometheus's own promtool.</summary>
[Needs(Tool.Promtool)]
public sealed partial class AlertRuleTests
{
    private static readonly string Tests =
        Path.Combine(Repository.Root, "tests", "Walrus.System.Tests", "Cluster", "Deployments", "alerts.test.yml");

    [Fact]
    public async Task Each_alert_rule_fires_when_expected_and_not_earlier()
    {
        string[] rules = NamesIn(Path.Combine(Repository.Root, "deploy", "alerts.yml"));
        Assert.NotEmpty(rules);
        Assert.Equal(rules.Order(), NamesIn(Tests).Distinct().Order());
        ToolRun run = await ToolRun.OfAsync("promtool", "test", "rules", Tests);
        Assert.True(run.ExitCode == 0, run.Output + run.Error);
    }

    private static string[] NamesIn(string file) =>
        [.. Names().Matches(File.ReadAllText(file)).Select(static name => name.Groups["name"].Value)];

    [GeneratedRegex("^ *- alert(name)?: (?<name>[A-Za-z0-9]+)$", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Names();
}
