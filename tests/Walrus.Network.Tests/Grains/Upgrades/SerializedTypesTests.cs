using System.Globalization;
using System.Reflection;
using Walrus.Grains.Nodes;
using Walrus.Node.Lifecycle;
using Walrus.Runtime.Contracts;

namespace Walrus.Network.Tests.Grains.Upgrades;

/// <summary>
/// Verifies that every recorded field keeps its number and type. This matters because processes of two releases communicate during an
/// upgrade, and actors read state that earlier releases wrote. The grain methods are recorded separately in the <c>OrleansContracts.txt</c>
/// files, which the compiler checks.
/// </summary>
public sealed class SerializedTypesTests
{
    private static readonly string Recorded = Path.Combine(AppContext.BaseDirectory, "Grains", "Upgrades", "SerializedTypes.txt");

    [Fact]
    public void Serialized_fields_match_the_recorded_baseline()
    {
        string[] recorded = File.ReadAllLines(Recorded), present = [.. Describe()];
        Assert.True(
            recorded.SequenceEqual(present),
            $"""
            Types that travel between processes are not those of SerializedTypes.txt.
            Gone, which breaks the upgrade of a running cluster: {List(recorded.Except(present))}
            New, to be recorded: {List(present.Except(recorded))}
            """);
    }

    private static string List(IEnumerable<string> lines) => string.Concat(lines.Select(static line => $"\n  {line}"));

    private static IEnumerable<string> Describe() => new[] { typeof(INodeGrain), typeof(NodeMemory), typeof(NodeGrain) }
        .SelectMany(static type => type.Assembly.GetTypes())
        .SelectMany(
            static type => type.IsEnum && type.Namespace == typeof(INodeGrain).Namespace ? DescribeNumbers(type) : DescribeFields(type))
        .Order(StringComparer.Ordinal);

    private static IEnumerable<string> DescribeFields(Type type) =>
        from property in type.GetProperties(
            BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.DeclaredOnly)
        let id = property.GetCustomAttribute<IdAttribute>()
        where id is not null
        select string.Create(CultureInfo.InvariantCulture, $"{NameOf(type)} {id.Id}: {NameOf(property.PropertyType)}");

    /// <summary>Lists an enum's values, because enums are serialized as numbers.</summary>
    private static IEnumerable<string> DescribeNumbers(Type type) =>
        from name in Enum.GetNames(type)
        select $"{type} {name} = {Enum.Format(type, Enum.Parse(type, name), "D")}";

    private static string NameOf(Type type) => type.GetCustomAttribute<AliasAttribute>(inherit: false)?.Alias ?? type.ToString();
}
