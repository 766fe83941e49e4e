using System.Text.RegularExpressions;

namespace Walrus.Scenario.Tests.Server.Watching;

/// <summary>
/// A snapshot of <c>/metrics</c>. A server exports the meters of its whole process, including those of other tests. A test that hosts the
/// server itself must therefore use <see cref="OwnProcess"/>.
/// </summary>
internal sealed partial class Scrape
{
    private Scrape(string text) =>
        Values = Lines().Matches(text).ToDictionary(static line => line.Groups["series"].Value, static line => line.Groups["value"].Value);

    /// <summary>The value of each series, keyed by its name and its labels in braces.</summary>
    public IReadOnlyDictionary<string, string> Values { get; }

    /// <summary>The names of the metrics, including the suffixes of histograms.</summary>
    public IEnumerable<string> Names => Values.Keys.Select(static series => series.Split('{')[0]).Distinct();

    public static async Task<Scrape> TakeAsync(HttpClient server) =>
        new(await server.GetStringAsync(new Uri("/metrics", UriKind.Relative)));

    [GeneratedRegex(@"^(?<series>[a-z0-9_]+(\{[^}]*\})?) (?<value>\S+)", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Lines();
}
