using Walrus.Client.Collections;

namespace Walrus.Client.Tests.Collections;

public sealed class SiteFilesTests
{
    [Theory]
    [InlineData("/old /new", "old/", "/new")]
    [InlineData("/old /new", "older", null)]
    [InlineData("/news/* /blog/:splat 302!", "news/2026/a b", "/blog/2026/a%20b")]
    [InlineData("/news/* /blog/:splat", "news", "/blog/")]
    [InlineData("/:year/:slug https://b.example:8080/:slug?y=:year # moved", "2026/é", "https://b.example:8080/%C3%A9?y=2026")]
    [InlineData("/:year/:slug /x", "2026", null)]
    [InlineData("/a%20b /grüße", "a b", "/gr%C3%BC%C3%9Fe")]
    [InlineData("/* /:splat", "/\\evil.example", "/%5Cevil.example")]
    [InlineData("/d/:v /files/:v/tool-:v.zip", "d/1.2", "/files/1.2/tool-1.2.zip")]
    [InlineData("/i/:name /vectors/:name.svg?:name_x", "i/a", "/vectors/a.svg?a_x")]
    [InlineData("/p/:name /q?n=:name", "p/@a%2fb%26c", "/q?n=@a%2Fb%26c")]
    [InlineData("/é/a /b", "%c3%a9/%61", "/b")]
    [InlineData("/old* /:splat", "old/other.example", "/other.example")]
    [InlineData("/* /en/:splat 302!", "en/a", RedirectRule.Stay)]
    [InlineData("/:a/:b /:a", ":b/x", "/:b")]
    public void Redirect_substitutes_matched_placeholders_into_its_target(string line, string path, string? target)
    {
        RedirectRule rule = Assert.Single(SiteFiles.ReadRedirects($"\ufeff# Rules\r\n\r\n{line}\r\n", Assert.Fail));
        Assert.Equal(target, rule.FindTarget(UrlPath.Normalize(path)));
    }

    [Fact]
    public void Redirect_rule_that_Netlify_would_ignore_is_applied_with_a_warning()
    {
        List<string> warnings = [];
        Assert.Equal("/a/b.html", Assert.Single(SiteFiles.ReadRedirects("/*.php /:splat.html", warnings.Add)).FindTarget("a/b.php"));
        Assert.Matches("line 1 works differently on Netlify", Assert.Single(warnings));
    }

    [Theory]
    [InlineData("/only", "expected a path")]
    [InlineData("https://a.example/* /b", "expected a path")]
    [InlineData("/a /b 302 Country=au", "not supported")]
    [InlineData("/store id=:id /blog/:id", "must be a path or a URL")]
    [InlineData("/a javascript:alert(1)", "must be a path or a URL")]
    [InlineData("/a?b=1 /b", "not supported")]
    [InlineData("/:a /:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a:a", "too many")]
    [InlineData("/a /b 500", "status")]
    [InlineData("/api/* https://api.example/:splat 200", "proxy")]
    public void Unsupported_redirect_is_skipped_with_a_warning_that_names_its_line(string line, string reason)
    {
        List<string> warnings = [];
        Assert.Equal(200, Assert.Single(SiteFiles.ReadRedirects($"/* /index.html 200\n{line}", warnings.Add)).Status);
        Assert.Matches($"^_redirects, line 2 is skipped: .*{reason}", Assert.Single(warnings));
    }

    [Fact]
    public void Headers_apply_to_the_preceding_path_and_reserved_headers_are_skipped()
    {
        const string Text = """
              Early: 1
            /*
              Link: <https://a.example>; rel=preconnect
              Content-Length: 0
              set-cookie: a=b
            https://other.example/*
              Foreign: 1
            /assets/*.js
              Bad Name: 1
              Cache-Control: immutable
            """;
        List<string> warnings = [];
        List<HeaderRule> rules = SiteFiles.ReadHeaders(Text, warnings.Add);
        Assert.Equal(["Link: <https://a.example>; rel=preconnect"], Matching("assets/a.css"));
        Assert.Equal("Cache-Control: immutable", Matching("assets/deep/a.js")[1]);
        Assert.Equal(["1", "4", "5", "7", "9"], warnings.Select(static warning => warning.Split(' ')[2]));

        string[] Matching(string path) =>
            [.. rules.Where(rule => rule.Pattern.Match(path) is not null).Select(static rule => $"{rule.Name}: {rule.Value}")];
    }
}
