using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.Architecture.Tests;

/// <summary>Words and forms that have no place in the project. A class of one letter keeps a pattern from finding itself.</summary>
public sealed partial class WordingTests
{
    private static IEnumerable<string> Sources => Repository.ProductSources.Concat(Repository.TestSources);

    [Fact]
    public void Nothing_is_left_unfinished_or_switched_off() =>
        Findings.None("Unfinished or switched off", Find(Sources, Unfinished()));

    [Fact]
    public void Tests_do_not_wait_by_the_wall_clock() =>
        Findings.None("Waits by the wall clock", Find(Repository.TestSources, Waits()));

    [Fact]
    public void No_error_is_swallowed() =>
        Findings.None(
            "Empty catch blocks",
            from path in Repository.ProductSources
            from caught in SyntaxTrees.Of(path).GetRoot().DescendantNodes().OfType<CatchClauseSyntax>()
            where caught.Block.Statements.Count == 0 && !caught.Block.DescendantTrivia().Any(IsComment)
            select $"{path}:{caught.GetLocation().GetLineSpan().StartLinePosition.Line + 1}");

    [Fact]
    public void The_project_knows_no_machine() =>
        Findings.None("Paths of somebody's machine", Find(Repository.Texts, MachinePaths()));

    [Fact]
    public void Comments_messages_and_pages_use_plain_English() =>
        Findings.None(
            "Phrases to rewrite",
            from path in Repository.ProductTexts
            from finding in PlainEnglish.FindPhrases(Repository.Read(path))
            select $"{path}:{finding}");

    [Fact]
    public void Internal_names_use_plain_English() =>
        Findings.None(
            "Names to change",
            from path in Repository.ProductSources.Concat(Repository.Files(".razor"))
            let source = Path.GetExtension(path) == ".razor" ? PlainEnglish.ParseComponent(Repository.Read(path)) : SyntaxTrees.Of(path)
            from finding in PlainEnglish.FindNames(source)
            select $"{path}:{finding}");

    [Theory]
    [InlineData("Whoever calls pays.", "1: Whoever (name the role)")]
    [InlineData("It is somebody's key.", "1: somebody (name the role)")]
    [InlineData("The epoch has begun.", "1: begun (started)")]
    [InlineData("The index is made anew.", "1: anew (again)")]
    [InlineData("Others serve meanwhile.", "1: meanwhile (say during what, or leave it out)")]
    [InlineData("\n/// One in place\n/// of two.", "2: in place of (instead of)")]
    [InlineData("The node goes on.", "1: goes on (continue)")]
    [InlineData("The blob is no quilt.", "1: is no (is not a)")]
    [InlineData("/// <summary>What it holds.", "1: What (begin with the thing)")]
    [InlineData("/// <summary>\n/// How it is.", "2: How it (begin with the thing)")]
    public void An_unusual_phrase_is_found(string text, string finding) => Assert.Equal(finding, Assert.Single(PlainEnglish.FindPhrases(text)));

    [Theory]
    [InlineData("There is no file, and there\n// is no folder.")]
    [InlineData("It is no longer used, and is no larger than a page.")]
    [InlineData("It goes only once, and is updated in place.")]
    [InlineData("/// <summary>Whole blobs. What remains is dropped.")]
    public void A_usual_phrase_passes(string text) => Assert.Empty(PlainEnglish.FindPhrases(text));

    [Theory]
    [InlineData("private const int MostNodes = 1;", "MostNodes (Max)")]
    [InlineData("internal int LongestWait => 1;", "LongestWait (Max)")]
    [InlineData("public void Run() { int leastBytes = 1; }", "leastBytes (Min)")]
    [InlineData("private void Run(int patience) { }", "patience (Timeout or GracePeriod)")]
    [InlineData("private record Round(bool HasBegun);", "HasBegun (Started)")]
    [InlineData("private class Index { public void OpenAnew() { } }", "OpenAnew (Again)")]
    [InlineData("void Run(CancellationToken cancellation) { }", "cancellation (cancellationToken)")]
    [InlineData("void RequireAlive() { }", "RequireAlive (ThrowIfExpired)")]
    [InlineData("void Look() { }", "Look (Lookup)")]
    [InlineData("void Disown() { }", "Disown (Invalidate)")]
    [InlineData("void TryStrike() { }", "TryStrike (TryRemove)")]
    [InlineData("void CondemnAsync() { }", "CondemnAsync (DropDamaged)")]
    [InlineData("void Excuse() { }", "Excuse (StopWaitingFor)")]
    [InlineData("class LifetimeOverException;", "LifetimeOverException (BlobExpiredException)")]
    [InlineData("class Places;", "Places (ConcurrencyLimiter)")]
    [InlineData("class Purse;", "Purse (VoucherSigner)")]
    [InlineData("class Remains;", "Remains (RemainingCopies)")]
    public void An_unusual_internal_name_is_found(string member, string finding) => Assert.Equal($"2: {finding}", Assert.Single(NamesIn(member)));

    [Theory]
    [InlineData("public void Look(int patience) { }")]
    [InlineData("public interface ILimits { int MostNodes { get; } }")]
    [InlineData("private int _mostRecent = Schedule.MostRounds;")]
    public void A_public_or_usual_name_passes(string member) => Assert.Empty(NamesIn(member));

    private static IEnumerable<string> NamesIn(string member) => PlainEnglish.FindNames(PlainEnglish.ParseComponent($"<p />\n@code {{ {member} }}"));

    private static IEnumerable<string> Find(IEnumerable<string> paths, Regex pattern) =>
        from path in paths
        from line in Repository.Read(path).Split('\n').Index()
        where pattern.IsMatch(line.Item)
        select $"{path}:{line.Index + 1}: {line.Item.Trim()}";

    private static bool IsComment(SyntaxTrivia trivia) => trivia.ToString().StartsWith("//", StringComparison.Ordinal);

    [GeneratedRegex("""NotImplementedExceptio[n]|\b(TOD[O]|FIXM[E]|HAC[K]|XX[X])\b|\bSki[p] *=(?![>=])|Assert\.True\(tru[e]\)""")]
    private static partial Regex Unfinished();

    // Waiting for ever, or by a clock that the test moves, is not meant.
    [GeneratedRegex("""Thread\.Slee[p]|Task\.Dela[y]\((?!Timeout\.Infinite|[^,]*, *(clock|time)\b)""")]
    private static partial Regex Waits();

    // The home of the user `app` is in the container image.
    [GeneratedRegex("""(?<![\w./~:-])/(wor[k]|hom[e](?!/app\b)|roo[t]|User[s])/|[A-Z]:\\User[s]|\.\./share[d]\b""")]
    private static partial Regex MachinePaths();
}
