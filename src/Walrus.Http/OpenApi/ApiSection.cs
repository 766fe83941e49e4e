using System.Collections.Immutable;

namespace Walrus.OpenApi;

/// <summary>Calls about one subject.</summary>
/// <param name="Name">The subject, in a word.</param>
/// <param name="Description">What these calls do.</param>
/// <param name="Operations">The calls.</param>
public sealed record ApiSection(string Name, string Description, params ImmutableArray<Operation> Operations);
