using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Walrus.Architecture.Tests.Sources;

/// <summary>Finds code that must not be committed. The one-letter character classes keep the patterns from matching themselves.</summary>
[Scenario]
public sealed partial class WordingTests
{
    private static readonly string[] HandlerMakers =
    [
        "src/Walrus.Client/Http/HttpHandlers.cs",
        // The warm-up uses in-memory connections.
        "src/Walrus.Hosting/Process/WarmUp.cs",
    ];

    private static readonly string[] SessionMakers =
    [
        "src/Walrus.Storage/Postgres/PostgresSource.cs", "src/Walrus.Storage/Postgres/PostgresSignIn.cs",
        "src/Walrus.Storage/Postgres/Failover/HostProbe.cs",
    ];

    private static IEnumerable<string> Sources => Repository.ProductSources.Concat(Repository.TestSources);

    [Fact]
    public void Sources_contain_no_unfinished_code_or_skipped_tests() =>
        Findings.None("Unfinished or switched off", Find(Sources, Unfinished()));

    [Fact]
    public void Tests_do_not_sleep_in_real_time() =>
        Findings.None("Waits by the wall clock", Find(Repository.TestSources.Except(["tests/Walrus.Support/Waiting.cs"]), Waits()));

    [Fact]
    public void Nothing_closes_the_database_connections_of_the_whole_process() =>
        Findings.None("Calls that disturb every silo in the process; use ClearPool", Find(Sources, AllPools()));

    [Fact]
    public void Property_tests_use_a_fixed_seed() =>
        Findings.None("Properties without a seed; use ForAll", Find(Repository.TestSources, Unseeded()));

    [Fact]
    public void Empty_catch_blocks_have_an_explanatory_comment() =>
        Findings.None(
            "Empty catch blocks",
            from path in Repository.ProductSources
            from caught in SyntaxTrees.Of(path).GetRoot().DescendantNodes().OfType<CatchClauseSyntax>()
            where caught.Block.Statements.Count == 0 && !caught.Block.DescendantTrivia().Any(IsComment)
            select $"{path}:{caught.GetLocation().GetLineSpan().StartLinePosition.Line + 1}");

    [Fact]
    public void HTTP_handlers_are_created_only_in_the_designated_files()
    {
        IEnumerable<string> product = Repository.ProductSources.Where(static path => path.StartsWith("src/", StringComparison.Ordinal));
        Findings.None("Handlers that HttpHandlers should make", Find(product.Except(HandlerMakers), NewHandler()));
    }

    [Fact]
    public void Database_sessions_are_opened_only_through_the_pool() =>
        Findings.None("Sessions that PostgresPool should open", Find(Repository.ProductSources.Except(SessionMakers), NewSession()));

    [Fact]
    public void Files_contain_no_machine_specific_paths() =>
        Findings.None("Paths of somebody's machine", Find(Repository.Texts, MachinePaths()));

    private static IEnumerable<string> Find(IEnumerable<string> paths, Regex pattern) =>
        from path in paths
        from line in Repository.Read(path).Split('\n').Index()
        where pattern.IsMatch(line.Item)
        select $"{path}:{line.Index + 1}: {line.Item.Trim()}";

    private static bool IsComment(SyntaxTrivia trivia) => trivia.ToString().StartsWith("//", StringComparison.Ordinal);

    [GeneratedRegex("""NotImplementedExceptio[n]|\b(TOD[O]|FIXM[E]|HAC[K]|XX[X])\b|\bSki[p] *=(?![>=])|Assert\.True\(tru[e]\)""")]
    private static partial Regex Unfinished();

    [GeneratedRegex("ClearAllPool[s]")]
    private static partial Regex AllPools();

    // Infinite delays, and delays on a clock that the test controls, are allowed.
    [GeneratedRegex("""Thread\.Slee[p]|Task\.Dela[y]\((?!Timeout\.Infinite|[^,]*, *(clock|time)\b)""")]
    private static partial Regex Waits();

    [GeneratedRegex("""(?<!Seeded<T>\(values\))\.Sampl[e](Async)?\((?!.*seed: )""")]
    private static partial Regex Unseeded();

    [GeneratedRegex("""new (SocketsHttp|HttpClient)Handler|SocketsHttpHandler \w+ = new|new HttpClient\(\)|HttpClient \w+ = new\(\)""")]
    private static partial Regex NewHandler();

    [GeneratedRegex("""Npgsql(Slim)?DataSource|new NpgsqlConnection\(|NpgsqlConnection \w+ = new\(|PostgresSignIn\.CreateBuilder""")]
    private static partial Regex NewSession();

    // The home directory of the user `app` is allowed, because it is part of the container image.
    [GeneratedRegex("""(?<![\w./~:-])/(wor[k]|hom[e](?!/app\b)|roo[t]|User[s])/|[A-Z]:\\User[s]|\.\./share[d]\b""")]
    private static partial Regex MachinePaths();
}
