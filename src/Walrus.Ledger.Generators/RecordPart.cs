using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.Ledger.Generators;

/// <summary>The generated part of one record, as far as the compiler's further steps need it. Equal values let them rest.</summary>
/// <param name="Name">Name of the record.</param>
/// <param name="Number">Its number in BCS, if it is of a family.</param>
/// <param name="Place">The location of its name.</param>
/// <param name="Source">The source.</param>
/// <param name="Problem">The first thing that is wrong with its fields.</param>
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

    /// <summary>A location that does not keep the syntax tree alive, and is equal to the same place in the next one.</summary>
    private static Location Lasting(Location location) =>
        Location.Create(location.SourceTree!.FilePath, location.SourceSpan, location.GetLineSpan().Span);
}
