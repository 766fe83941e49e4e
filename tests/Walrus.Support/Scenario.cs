using Xunit.v3;

namespace Walrus.Support;

/// <summary>
/// Moves a test or class from <c>dotnet test</c> to <c>./test scenarios</c>, because it starts a network or a process, or takes over a
/// second. Every test in <c>Walrus.Scenario.Tests</c> has this attribute.
/// </summary>
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class | AttributeTargets.Method)]
public sealed class ScenarioAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Tier", "Scenario")];
}
