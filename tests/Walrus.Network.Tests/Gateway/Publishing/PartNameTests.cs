using System.Text;
using Walrus.Gateway.Publishing;

namespace Walrus.Network.Tests.Gateway.Publishing;

/// <summary>
/// Tests form part names as real clients send them. The samples were recorded from those clients or taken from their source.
/// </summary>
public sealed class PartNameTests
{
    /// <summary>
    /// Curl 7.81 and later, Chromium, Node's fetch, and requests with urllib3 2 send a quote as %22 and do not escape backslashes.
    /// </summary>
    public static TheoryData<string, string> Browsers => new()
    {
        { @"name=""plain.txt""", "plain.txt" },
        { @"name=""css/site.css""", "css/site.css" },
        { @"name=""ä€ 😀.txt""", "ä€ 😀.txt" },
        { @"name=""a;b.txt""", "a;b.txt" },
        { @"name=""a=b&c""", "a=b&c" },
        { @"name=""100%.txt""", "100%.txt" },
        { @"name=""say %22hi%22.txt""", "say \"hi\".txt" },
        { @"name=""%22; filename=%22x""", "\"; filename=\"x" },
        { @"name=""back\slash.txt""", @"back\slash.txt" },
        { @"name=""ends\""", @"ends\" },
        { @"name=""a\%22b""", "a\\\"b" },
    };

    /// <summary>
    /// Go, aiohttp and curl --form-escape escape quotes and backslashes with a backslash. httpx and urllib3 1 do so only for backslashes.
    /// </summary>
    public static TheoryData<string, string> Escaping => new()
    {
        { @"name=""say \""hi\"".txt""", "say \"hi\".txt" },
        { @"name=""say\ \""hi\"".txt""", "say \"hi\".txt" },
        { @"name=""back\\slash.txt""", @"back\slash.txt" },
        { @"name=""two\\\\slashes""", @"two\\slashes" },
        { @"name=""ends\\""", @"ends\" },
        { @"name=""ends with \""""", "ends with \"" },
        { @"name=""a\\\""b""", "a\\\"b" },
        { @"name=""a\\%22b""", "a\\\"b" },
        { @"name=""\\\ space""", @"\ space" },
    };

    /// <summary>
    /// Rust's reqwest and aiohttp send special characters in name*. .NET quotes only when necessary, and sends MIME encoded words.
    /// </summary>
    public static TheoryData<string, string> Extended => new()
    {
        { @"name*=utf-8''css%2Fsite.css", "css/site.css" },
        { @"name*=utf-8''%C3%A4%E2%82%AC%20%F0%9F%98%80.txt", "ä€ 😀.txt" },
        { @"name*=utf-8''say%20%22hi%22%2522.txt", "say \"hi\"%22.txt" },
        { @"name*=UTF-8''back\slash;filename=f", @"back\slash" },
        { @"name=plain.txt", "plain.txt" },
        { @"name=""=?utf-8?B?w6TigqwudHh0?=""", "ä€.txt" },
        { @"name*=utf-8''extended; name=""plain""", "plain" },
    };

    [Theory]
    [MemberData(nameof(Browsers))]
    [MemberData(nameof(Escaping))]
    [MemberData(nameof(Extended))]
    public void Escaped_names_are_decoded_to_the_original_name(string sent, string typed)
    {
        Assert.Equal(typed, PartName.Read($"form-data; {sent}"));
        Assert.Equal(typed, PartName.Read($"form-data; {sent}; filename=\"a; name=x\""));
        Assert.Equal(typed, PartName.Read($"form-data; filename=\"a; name=x\"; {sent}"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("form-data")]
    [InlineData("form-data; name")]
    [InlineData("form-data; name=")]
    [InlineData("form-data; name=\"\"")]
    [InlineData("form-data; name=\"")]
    [InlineData("form-data; name*=utf-8''")]
    [InlineData("form-data; filename=\"name=x\"")]
    public void A_missing_or_empty_name_returns_null(string? disposition) => Assert.Null(PartName.Read(disposition));

    [Fact]
    public void Names_sent_by_dotnet_are_decoded()
    {
        foreach (string name in new[] { "plain.txt", "css/site.css", "ä€ 😀.txt", "a;b.txt", @"back\slash.txt", "it's" })
        {
            using MultipartFormDataContent form = new() { { new StringContent("x", Encoding.UTF8), name, "f.txt" } };
            Assert.Equal(name, PartName.Read(form.Single().Headers.ContentDisposition!.ToString()));
        }
    }
}
