using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Walrus.Ledger.Generators.Tests;

/// <summary>Compiles a small ledger and some commands with the source generator, and exposes the results to tests.</summary>
internal sealed class Compiled
{
    /// <summary>A minimal version of the ledger types that the generator depends on.</summary>
    private const string Ledger = """
        using System;
        using Walrus.Core.Bcs;

        namespace Walrus.Ledger
        {
            internal sealed class BcsRecordAttribute : Attribute;
            internal sealed class FixedLengthAttribute(int bytes) : Attribute { public int Bytes => bytes; }
        }

        namespace Walrus.Ledger.Commands
        {
            internal sealed class CommandAttribute(byte number) : Attribute { public byte Number => number; }

            public abstract partial record Command
            {
                public abstract CommandKind Kind { get; }
                private protected abstract void WriteFields(BcsWriter writer);
                public static Command? Read(ref BcsReader reader) => ReadFields(reader.Uleb(), ref reader);
            }
        }

        namespace Walrus.Ledger.Events
        {
            internal sealed class EventAttribute(byte number) : Attribute { public byte Number => number; }
            public abstract partial record EventBody;
        }
        """;

    private const string Usings = """
        using System;
        using System.Collections.Immutable;
        using Walrus.Core.Bcs;
        using Walrus.Core.Identifiers;
        using Walrus.Core.Messages;

        namespace Walrus.Ledger.Commands;

        """;

    private static readonly MetadataReference[] References =
        [.. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            // Exclude the real ledger assembly, because the test sources define their own version of its types.
            .Where(static path => Path.GetFileName(path) != "Walrus.Ledger.dll")
            .Select(static path => MetadataReference.CreateFromFile(path))];

    private readonly CSharpCompilation _sources;
    private readonly GeneratorDriver _driver;
    private readonly Compilation _result;

    public Compiled(string commands)
        : this(
            CSharpCompilation.Create(
                // Under this name, the code sees the internal types of Walrus.Core, as the real ledger does.
                "Walrus.Ledger", [Parse(Ledger), Parse(Usings + commands)], References,
                new(OutputKind.DynamicallyLinkedLibrary, nullableContextOptions: NullableContextOptions.Enable)),
            CSharpGeneratorDriver.Create(
                [new RecordGenerator().AsSourceGenerator()],
                driverOptions: new(IncrementalGeneratorOutputKind.None, trackIncrementalGeneratorSteps: true)))
    {
    }

    private Compiled(CSharpCompilation sources, GeneratorDriver driver)
    {
        _sources = sources;
        _driver = driver.RunGeneratorsAndUpdateCompilation(sources, out _result, out _);
    }

    /// <summary>All warnings and errors, formatted as the compiler prints them but without their locations.</summary>
    public IEnumerable<string> Errors =>
        from problem in _result.GetDiagnostics().Concat(_driver.GetRunResult().Diagnostics)
        where problem.Severity >= DiagnosticSeverity.Warning
        select $"{problem.Id}: {problem.GetMessage(null)}";

    /// <summary>For each output, whether it was regenerated or taken from the cache.</summary>
    public IEnumerable<IncrementalStepRunReason> Outputs =>
        from step in _driver.GetRunResult().Results.Single().TrackedOutputSteps.Values
        from run in step
        from output in run.Outputs
        select output.Reason;

    /// <summary>Returns the generated file with this name.</summary>
    public string Source(string name) =>
        _driver.GetRunResult().Results.Single().GeneratedSources.Single(source => source.HintName == name).SourceText.ToString();

    /// <summary>Adds another file and compiles again.</summary>
    public Compiled With(string file) => new(_sources.AddSyntaxTrees(Parse(file)), _driver);

    private static SyntaxTree Parse(string source) =>
        CSharpSyntaxTree.ParseText(source, new CSharpParseOptions(LanguageVersion.Latest), "Ledger.cs");
}
