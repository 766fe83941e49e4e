using Xunit.v3;

namespace Walrus.Support;

/// <summary>
/// Marks a test or class to run with <c>./test scenarios</c> instead of <c>dotnet test</c>. Use this attribute if a test starts a network
/// or a process, or takes over a second. Every test in <c>Walrus.Scenario.Tests</c> has this attribute.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class | AttributeTargets.Method)]
public sealed class ScenarioAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Tier", "Scenario")];
}
