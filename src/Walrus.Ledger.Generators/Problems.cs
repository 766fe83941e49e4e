using Microsoft.CodeAnalysis;

namespace Walrus.Ledger.Generators;

/// <summary>The diagnostics reported for an invalid record.</summary>
internal static class Problems
{
    public static readonly DiagnosticDescriptor UnsupportedType = Error(
        "WAL001",
        "A field has no form in BCS",
        "'{0}' of {1} is a {2}, which has no form in BCS; use a number, a bool, a string, bytes, "
            + "a type that implements IBcs, or an ImmutableArray or optional value of these");

    public static readonly DiagnosticDescriptor NumberTaken = Error(
        "WAL002", "Two kinds have one number", "{0} {1} is {2}; give {3} a number of its own");

    private static DiagnosticDescriptor Error(string id, string title, string message) =>
        new(id, title, message, "Format", DiagnosticSeverity.Error, isEnabledByDefault: true);
}
