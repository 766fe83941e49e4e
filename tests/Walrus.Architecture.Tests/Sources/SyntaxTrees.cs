using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Walrus.Architecture.Tests.Sources;

/// <summary>Caches the syntax trees, so that each source file is parsed only once.</summary>
internal static class SyntaxTrees
{
    private static readonly ConcurrentDictionary<string, SyntaxTree> Parsed = [];

    public static SyntaxTree Of(string path) =>
        Parsed.GetOrAdd(
            path, file => CSharpSyntaxTree.ParseText(Repository.Read(file), new CSharpParseOptions(LanguageVersion.Preview), file));
}
