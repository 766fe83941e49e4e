using Microsoft.CodeAnalysis;

namespace Walrus.Ledger.Generators;

/// <summary>The code that writes, reads and compares one field of a record.</summary>
/// <param name="Write">The code that writes the field to <c>writer</c>.</param>
/// <param name="Read">The code that reads the field from <c>reader</c>.</param>
/// <param name="Elements">An expression for the field's elements, if the field is compared element by element.</param>
internal sealed record FieldFormat(string Write, string Read, string? Elements = null)
{
    /// <summary>A placeholder for a field of an unsupported type, so that the unsupported type is the only error reported.</summary>
    private static readonly FieldFormat None = new("", "default!");

    /// <summary>Gets the format for the field's type. Returns false if the type is not supported.</summary>
    public static bool TryFind(IParameterSymbol field, out FieldFormat format)
    {
        format = Find(field) ?? None;
        return format != None;
    }

    private static FieldFormat? Find(IParameterSymbol field)
    {
        string name = field.Name;
        if (field.Type is not INamedTypeSymbol { TypeArguments.Length: 1 } type)
            return ValueFormat.Of(field.Type) is { } single ? new(single.Write("writer", name), single.Read("reader")) : null;
        ITypeSymbol element = type.TypeArguments[0];
        if (type.Name == "ReadOnlyMemory" && element.SpecialType == SpecialType.System_Byte)
            return Bytes(field);
        return (type.Name, ValueFormat.Of(element)) switch
        {
            ("Nullable", { } value) => new(
                $"writer.Option({name}, static (w, value) => {value.Write("w", "value")})",
                $"reader.Option(static (ref BcsReader r) => {value.Read("r")})"),
            ("ImmutableArray", { IsBcs: true } value) => Array(
                name, $"writer.Vector({name})", $"reader.Vector{value.TypeArgument}()"),
            ("ImmutableArray", { } value) => Array(
                name,
                $"writer.Vector({name}, static (w, value) => {value.Write("w", "value")})",
                $"reader.Vector(static (ref BcsReader r) => {value.Read("r")}, minimumSize: {value.Size})"),
            _ => null,
        };
    }

    private static FieldFormat Array(string name, string write, string read) =>
        new(write, $"ImmutableCollectionsMarshal.AsImmutableArray({read})", name);

    private static FieldFormat Bytes(IParameterSymbol field)
    {
        string span = $"{field.Name}.Span";
        AttributeData? fixedLength =
            field.GetAttributes().FirstOrDefault(static attribute => attribute.AttributeClass?.Name == "FixedLengthAttribute");
        return fixedLength?.ConstructorArguments[0].Value is int length
            ? new($"writer.Fixed({span})", $"reader.Fixed({length}).ToArray()", span)
            : new($"writer.Bytes({span})", "reader.Bytes().ToArray()", span);
    }
}

/// <summary>Describes how a single value is written and read.</summary>
/// <param name="Method">The name of the method to call on the writer and on the reader.</param>
/// <param name="Size">The minimum serialized size in bytes.</param>
/// <param name="TypeArgument">The type argument of the reader's method, including the angle brackets.</param>
/// <param name="Wrapper">The type that wraps the primitive value, if there is one.</param>
internal sealed record ValueFormat(string Method, int Size, string TypeArgument = "", string? Wrapper = null)
{
    /// <summary>Whether the type implements <c>IBcs</c> and serializes itself.</summary>
    public bool IsBcs => TypeArgument.Length > 0;

    public string Write(string writer, string value) => $"{writer}.{Method}({value}{(Wrapper is null ? "" : ".Value")})";

    public string Read(string reader) =>
        Wrapper is null ? $"{reader}.{Method}{TypeArgument}()" : $"new {Wrapper}({reader}.{Method}())";

    /// <summary>Returns the format of a type, or null if the type is not supported.</summary>
    public static ValueFormat? Of(ITypeSymbol type) => type.SpecialType switch
    {
        _ when type is { IsReferenceType: true, NullableAnnotation: NullableAnnotation.Annotated } => null,
        SpecialType.System_Byte => new("U8", 1),
        SpecialType.System_UInt16 => new("U16", 2),
        SpecialType.System_UInt32 => new("U32", 4),
        SpecialType.System_UInt64 => new("U64", 8),
        SpecialType.System_Boolean => new("Bool", 1),
        SpecialType.System_String => new("String", 1),
        _ => OfNamed(type),
    };

    private static ValueFormat? OfNamed(ITypeSymbol type) => type.ToDisplayString() switch
    {
        "Walrus.Core.Identifiers.Bytes32" => new("Bytes32", 32),
        "Walrus.Core.Identifiers.Epoch" => new("U32", 4, Wrapper: type.Name),
        "Walrus.Core.Identifiers.ShardIndex" => new("U16", 2, Wrapper: type.Name),
        _ when type.AllInterfaces.Any(static face => face.Name == "IBcs") => new("Value", 1, $"<{type.Name}>"),
        _ => null,
    };
}
