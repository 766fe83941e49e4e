using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.Architecture.Tests;

/// <summary>Finds phrases and internal names for which engineers have a more usual word. A finding reads "line: text (advice)".</summary>
internal static class PlainEnglish
{
    // A phrase may continue on the next line of a comment.
    private const string Gap = @"\s+(?:(?:///?|\#|--)\s*)?";

    private static readonly Rule[] Phrases =
    [
        Phrase("whoever|somebody|anybody|nobody|everybody", "name the role"),
        Phrase("begun", "started"),
        Phrase("anew", "again"),
        Phrase("meanwhile", "say during what, or leave it out"),
        Phrase("in place of", "instead of"),
        // The seal of a journal segment is stored data, and cannot be reworded.
        Phrase("go(?<!WJSEALED: go)(es)? on", "continue"),
        Phrase(@"is(?<!there is) no(?= (?!longer|more|less|\w+ than)[\w<{`])", "is not a"),
        new(new($@"(?:What|How it|Who)\b(?<=<summary>(?:{Gap})?(?:What|How it|Who))"), "begin with the thing"),
    ];

    private static readonly Rule[] Names =
    [
        new(new("^_?([Mm]ost|[Ll]ongest)(?!Recent|Significant)[A-Z]|^(Most|Longest)$"), "Max"),
        new(new("^_?[Ll]east(?!Recent|Significant)[A-Z]|^Least$"), "Min"),
        new(new("[Pp]atience"), "Timeout or GracePeriod"),
        new(new("Begun"), "Started"),
        new(new("Anew"), "Again"),
        Name("cancellation", "cancellationToken"),
        Name("RequireAlive", "ThrowIfExpired"),
        Name("LifetimeOverException", "BlobExpiredException"),
        Name("Places", "ConcurrencyLimiter"),
        Name("Look", "Lookup"),
        Name("Disown", "Invalidate"),
        Name("TryStrike", "TryRemove"),
        Name("Condemn", "DropDamaged"),
        Name("Excuse", "StopWaitingFor"),
        Name("Purse", "VoucherSigner"),
        Name("Remains", "RemainingCopies"),
    ];

    public static IEnumerable<string> FindPhrases(string text) =>
        from rule in Phrases
        from match in rule.Pattern.Matches(text)
        select $"{text.AsSpan(0, match.Index).Count('\n') + 1}: {Regex.Replace(match.Value, Gap, " ")} ({rule.Advice})";

    /// <summary>Checks names where they are declared. Public ones are exempt, because programs depend on them.</summary>
    public static IEnumerable<string> FindNames(SyntaxTree source) =>
        from token in source.GetRoot().DescendantTokens()
        where token.IsKind(SyntaxKind.IdentifierToken) && token.Parent is not SimpleNameSyntax
        from rule in Names
        where rule.Pattern.IsMatch(token.ValueText) && token.Parent!.AncestorsAndSelf().Any(HidesItsNames)
        select $"{token.GetLocation().GetLineSpan().StartLinePosition.Line + 1}: {token.ValueText} ({rule.Advice})";

    /// <summary>The code block of a Razor component as a public class, with its line numbers unchanged.</summary>
    public static SyntaxTree ParseComponent(string text) =>
        CSharpSyntaxTree.ParseText(
            text.Split("@code", 2) is [string markup, string code] ? $"{new string('\n', markup.AsSpan().Count('\n'))}public class Component{code}" : "");

    private static bool HidesItsNames(SyntaxNode node) => node switch
    {
        BlockSyntax or ArrowExpressionClauseSyntax or EqualsValueClauseSyntax => true,
        BaseNamespaceDeclarationSyntax or EnumMemberDeclarationSyntax or { Parent: InterfaceDeclarationSyntax } => false,
        MemberDeclarationSyntax member => !member.Modifiers.Any(SyntaxKind.PublicKeyword) && !member.Modifiers.Any(SyntaxKind.ProtectedKeyword),
        _ => false,
    };

    private static Rule Phrase(string words, string advice) =>
        new(new($@"\b(?:{words.Replace(" ", Gap, StringComparison.Ordinal)})\b", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant), advice);

    private static Rule Name(string name, string advice) => new(new($"^{name}(Async)?$"), advice);

    private sealed record Rule(Regex Pattern, string Advice);
}
