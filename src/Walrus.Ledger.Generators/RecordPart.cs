using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.Ledger.Generators;

/// <summary>The generated part of one record. Value equality lets the incremental pipeline skip records that have not changed.</summary>
/// <param name="Name">The name of the record.</param>
/// <param name="Number">The record's number in BCS, if it belongs to a family.</param>
/// <param name="Place">The location of the record's name.</param>
/// <param name="Source">The generated source code.</param>
/// <param name="Problem">The diagnostic for the first invalid field, if there is one.</param>
internal sealed record RecordPart(string Name, int Number, Location Place, string Source, Diagnostic? Problem)
{
    public static RecordPart Of(GeneratorAttributeSyntaxContext found, RecordFamily? family, CancellationToken cancellationToken)
    {
        RecordDeclarationSyntax declaration = (RecordDeclarationSyntax)found.TargetNode;
        INamedTypeSymbol record = (INamedTypeSymbol)found.TargetSymbol;
        RecordSource source = new(record, family);
        Diagnostic? problem = null;
        foreach (ParameterSyntax parameter in declaration.ParameterList?.Parameters ?? default)
        {
            if (found.SemanticModel.GetDeclaredSymbol(parameter, cancellationToken) is not IParameterSymbol field)
                continue;
            if (!FieldFormat.TryFind(field, out FieldFormat format))
                problem ??= Diagnostic.Create(
                    Problems.UnsupportedType, Lasting(parameter.GetLocation()), field.Name, record.Name, field.Type.ToDisplayString());
            source.Add(field, format);
        }

        int number = found.Attributes[0].ConstructorArguments.Select(static argument => argument.Value).OfType<byte>().FirstOrDefault();
        return new(record.Name, number, Lasting(declaration.Identifier.GetLocation()), source.ToString(), problem);
    }

    /// <summary>Copies a location so that it does not keep the syntax tree alive, and compares equal across compilations.</summary>
    private static Location Lasting(Location location) =>
        Location.Create(location.SourceTree!.FilePath, location.SourceSpan, location.GetLineSpan().Span);
}
