using System.Diagnostics;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Scenario.Tests.Cli.Scripting;

public sealed class CompletionCommandTests
{
    [Fact]
    public void Completion_scripts_and_suggestions_are_printed()
    {
        Assert.Contains("complete -o default -F _walrus walrus", CliRun.Of("completion").Out, StringComparison.Ordinal);
        Assert.Contains("compdef _walrus walrus", CliRun.Of("completion", "zsh").Out, StringComparison.Ordinal);
        CliRun.Of("completion", "dos").AssertFails(2, "expected bash or zsh");
        Assert.Contains("store-quilt", CliRun.Of("[suggest:10]", "walrus sto").Out.Split('\n').Select(line => line.Trim()));
        Assert.Contains("--epochs", CliRun.Of("[suggest:17]", "walrus store --ep").Out.Split('\n').Select(line => line.Trim()));
    }

    [Theory]
    [InlineData("sto", "store,store-quilt")]
    [InlineData("--he", "--help")]
    [InlineData("hel", "")]
    [Needs(Tool.Shell)]
    public async Task Bash_completion_filters_suggestions_by_prefix(string word, string offered)
    {
        string script = $$"""
            walrus() { printf '%s\n' store store-quilt --help; }
            {{CliRun.Of("completion").Out}}
            COMP_WORDS=(walrus {{word}}) COMP_CWORD=1
            _walrus
            IFS=,; echo "${COMPREPLY[*]}"
            """;
        Assert.Equal(offered, (await Process.RunAndCaptureTextAsync("bash", ["-c", script])).StandardOutput.Trim());
    }
}
