using System.Collections.Immutable;

namespace Walrus.Runtime.Http.OpenApi;

/// <summary>A group of related operations.</summary>
/// <param name="Name">A one-word name for the group.</param>
/// <param name="Description">The purpose of the operations.</param>
/// <param name="Operations">The operations in the group.</param>
internal sealed record ApiSection(string Name, string Description, params ImmutableArray<Operation> Operations);
