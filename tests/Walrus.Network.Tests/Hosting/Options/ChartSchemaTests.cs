using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Walrus.Hosting.Options;
using Walrus.S3.Model;

namespace Walrus.Network.Tests.Hosting.Options;

/// <summary>Compares the schema of the Helm chart with the server options to which the chart passes its values.</summary>
public sealed class ChartSchemaTests
{
    private static readonly JsonNode Schema = JsonNode.Parse(Repository.Read("deploy/helm/walrus/values.schema.json"))!;

    [Fact]
    public void The_chart_accepts_every_encoding_of_the_server()
    {
        string[] names = [.. Enum.GetNames<BucketEncoding>().Select(static name => name.ToLowerInvariant())];

        Assert.Equal(names.Append("").Order(), RuleOf("s3", "encoding")["enum"]!.AsArray().GetValues<string>().Order());
        AssertAgree(OptionTable.S3Buckets, Schema["definitions"]!["bucket"]!, [.. names.Select(static name => $"photos+encoding={name}")]);
    }

    [Fact]
    public void The_chart_and_the_server_agree_on_buckets() => AssertAgree(
        OptionTable.S3Buckets, Schema["definitions"]!["bucket"]!,
        "photos", "a.b-c", "ab", "Photos", "photos+", "photos+public", "photos+private", "photos+versioning", "photos+encoding=small",
        "photos+undo=7d", "photos+undo=off", "photos+undo=1mo", "photos+undo=2W", "photos+undo=90m", "photos+undo=1M", "photos+undo=7",
        "photos+cors=*", "photos+cors=https://app.example:8443/", "photos+cors=app.example", "photos+cors=https://app.example/path",
        "photos+notify=in-box_1", "photos+notify=", "photos+undo=7d+encoding=balanced+public+cors=http://a+cors=https://*.b+notify=c");

    [Fact]
    public void The_chart_and_the_server_agree_on_durations_and_sizes()
    {
        AssertAgree(OptionTable.Epoch, RuleOf("network", "epoch"), "500ms", "90s", "5m", "1h", "1D", "2w", "1mo", "1y", "1 d", "1", "1.5h");
        AssertAgree(OptionTable.Capacity, RuleOf("nodes", "capacity"), "900GB", "1TiB", "2 tb", "5000000", "70B", "1Ti", "1.5TB", "1PB");
    }

    [Fact]
    public void The_chart_and_the_server_agree_on_the_limits_of_numbers()
    {
        AssertAgree(OptionTable.Shards, RuleOf("network", "shards"), "3", "4", "1000", "1001");
        AssertAgree(OptionTable.Nodes, RuleOf("nodes", "count"), "0", "1", "150", "151");
    }

    private static JsonNode RuleOf(string section, string name) => Schema["properties"]![section]!["properties"]![name]!;

    private static void AssertAgree<T>(TypedOption<T> option, JsonNode rule, params string[] values) =>
        Assert.Equal(values.Where(value => Accepts(option, value)), values.Where(value => Accepts(rule, value)));

    private static bool Accepts<T>(TypedOption<T> option, string value) => Record.Exception(
        () => option.From(new ConfigurationBuilder().AddInMemoryCollection([new(option.Option.Key, value)]).Build())) is null;

    private static bool Accepts(JsonNode rule, string value) => rule["pattern"] is { } pattern
        ? Regex.IsMatch(value, (string)pattern!, RegexOptions.ECMAScript)
        : int.TryParse(value, out int number) && number >= (int)rule["minimum"]! && number <= (int)rule["maximum"]!;
}
