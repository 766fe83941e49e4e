using System.Diagnostics;
using System.Text.Json;
using Walrus.Client.Collections;
using Walrus.Gateway.Websites;

namespace Walrus.Scenario.Tests.Gateway.Websites;

/// <summary>Compares generated rules with npm's <c>netlify-redirector</c>, which is Netlify's own matcher.</summary>
[Needs(Tool.NetlifyRedirector)]
public sealed class NetlifyRedirectorTests
{
    private const int Sites = 3000, PathsPerSite = 20;

    private const string Script = """
        const { parsePlain } = require(process.argv[1]);
        require('stream/consumers').json(process.stdin).then(async sites => {
          const request = { scheme: 'https', host: 'a.example', query: '', headers: {}, getHeader: () => '', getCookie: () => '' };
          const results = [];
          for (const { rules, paths } of sites) {
            const matcher = await parsePlain(rules, {});
            results.push(paths.map(path => matcher.match({ ...request, path: `/${path}` })));
            matcher.delete();
          }
          console.log(JSON.stringify(results));
        });
        """;

    private static readonly string[] Names = ["a", "a", "b", "ab"], Placeholders = [":v", ":v", ":name", ":v2", ":splat"];
    private static readonly string[] OddNames =
        ["A", "a.svg", "index.html", "k=1", "a%20b", "a%3Fb", "é", "(a)", "a+b", "@a", "$1", "a&b"];
    private static readonly string[] OddPatterns = ["*", "a*", "*.svg", "**", ":", ":s", ":a-b", ":v.svg", "a-:v", ":v*", "", "a?q", "a#b"];
    private static readonly string[] OddTargets = ["t-:v.zip", ":name.svg", ":v_:v", ":v:name", ":a-b", "*", "?q=:v", "#:splat", ":V", ""];
    private static readonly string[] Hosts = ["https://b.example", "http://b.example:81", "https://:v.example", "HTTP://b", "/", "x"];
    private static readonly string[] Statuses = ["", "301", "301!", "302", "302!", "303", "307", "308!", "200", "200!", "404", "410!"];
    private static readonly string[] OddStatuses = ["451", "500", "!", "302!!", "0302", "302 # a", "# a", "302#a", "302 Country=au"];

    private readonly Random _random = new(TestSeed.Value);

    private sealed record Site(string Rules, string[] Paths);

    [Fact]
    public async Task Generated_rules_match_the_Netlify_result_or_produce_a_warning()
    {
        Site[] generated = [.. Enumerable.Range(0, Sites).Select(_ => DrawSite())];
        Site[] silent = Array.FindAll(generated, HasNoWarning);
        JsonElement theirs = await AskNetlifyAsync(silent);

        List<string> differences = [];
        int matches = 0;
        foreach ((Site site, JsonElement results) in silent.Zip(theirs.EnumerateArray()))
        {
            WebsiteRules rules = new() { Redirects = SiteFiles.ReadRedirects(site.Rules, Assert.Fail) };
            foreach ((string path, JsonElement match) in site.Paths.Zip(results.EnumerateArray()))
            {
                matches += match.ValueKind == JsonValueKind.Null ? 0 : 1;
                string ours = await ResolveAsync(rules, path), expected = await ResolveAsync(AsOnlyRule(match), path);
                if (ours != expected)
                    differences.Add($"{site.Rules}\n  /{path} gives {ours}, not {expected}");
            }
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"{silent.Length} of {Sites} files have no warning; {matches} requests match.");
        Assert.True(differences.Count == 0, $"{TestSeed.Variable}={TestSeed.Value}:\n{string.Join('\n', differences.Take(10))}");
        Assert.InRange(silent.Length, Sites / 2, Sites - 1);
        Assert.InRange(matches, Sites, Sites * PathsPerSite);
    }

    private static bool HasNoWarning(Site site)
    {
        List<string> warnings = [];
        SiteFiles.ReadRedirects(site.Rules, warnings.Add);
        return warnings.Count == 0;
    }

    private static WebsiteRules AsOnlyRule(JsonElement match)
    {
        if (match.ValueKind == JsonValueKind.Null)
            return new WebsiteRules();
        string target = SiteFiles.EscapeTarget(match.GetProperty("to").GetString()!);
        RedirectRule rule = new(_ => target, match.GetProperty("status").GetInt32(), match.GetProperty("force").GetBoolean());
        return new WebsiteRules { Redirects = [rule] };
    }

    /// <summary>Returns the results both with and without a file at the path.</summary>
    private static async Task<string> ResolveAsync(WebsiteRules rules, string path)
    {
        Website<string> website = new(rules, new Files());
        WebsiteResponse<string> shadowed = await website.ResolveAsync("present", UrlPath.SpellingsOf(path), acceptsHtml: false);
        return $"{shadowed} or {await website.ResolveAsync("missing", UrlPath.SpellingsOf(path), acceptsHtml: false)}";
    }

    private static async Task<JsonElement> AskNetlifyAsync(Site[] sites)
    {
        string package = Repository.Find("artifacts/netlify/node_modules/netlify-redirector/index.js");
        ProcessStartInfo start = new("node", ["-e", Script, package]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        using Process node = Process.Start(start)!;
        await node.StandardInput.WriteAsync(JsonSerializer.Serialize(sites, JsonSerializerOptions.Web));
        node.StandardInput.Close();
        string output = await node.StandardOutput.ReadToEndAsync();
        await node.WaitForExitAsync();
        Assert.Equal(0, node.ExitCode);
        return JsonElement.Parse(output);
    }

    private Site DrawSite()
    {
        string rules = Join(Draw(["\n"], ["\r\n", "\n\n", "\n# a\n", "\n  "]), 1, 4, DrawRule);
        return new Site(rules, [.. Enumerable.Range(0, PathsPerSite).Select(_ => DrawRequest())]);
    }

    private string DrawRequest() => (Join("/", 0, 4, () => Draw(Names, OddNames)) + Draw([""], ["/"])).TrimStart('/');

    private string DrawRule()
    {
        string path = Join("", 0, 3, () => "/" + Draw([.. Names, .. Placeholders], [.. OddNames, .. OddPatterns]));
        string end = path.Length == 0 ? Draw(["/*"], ["/"]) : Draw(["", "", "/", "/*"], ["*", "/*/"]);
        string target = Draw([""], Hosts) + Join("", 1, 3, () => "/" + Draw([.. Names, .. Placeholders, .. OddTargets], OddNames));
        return string.Join(Draw([" "], ["\t", "   ", " \t", "\u00a0"]), path + end, target, Draw(Statuses, OddStatuses));
    }

    private string Join(string separator, int min, int max, Func<string> draw) =>
        string.Join(separator, Enumerable.Range(0, _random.Next(min, max + 1)).Select(_ => draw()));

    private string Draw(string[] usual, string[] odd) => _random.GetItems(_random.Next(8) == 0 ? odd : usual, 1)[0];

    private sealed class Files : IWebsiteFiles<string>
    {
        public ValueTask<string?> FindAsync(string path) => new(path.StartsWith("missing", StringComparison.Ordinal) ? null : path);
    }
}
