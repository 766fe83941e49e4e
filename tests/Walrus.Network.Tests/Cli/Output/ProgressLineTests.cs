using Walrus.Cli.Output;
using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Tests.Cli.Support;

namespace Walrus.Network.Tests.Cli.Output;

public sealed class ProgressLineTests
{
    [Fact]
    public void Progress_is_shown_on_a_terminal_and_erased_afterwards()
    {
        using TemporaryFolder folder = new();
        CliRun run =
            CliRun.Of(errorIsTerminal: true, new LeapingClock(), "blob-id", folder.Write("blob", new byte[200_000]), "--n-shards", "7");
        Assert.Equal(0, run.ExitCode);
        Assert.Contains("\rComputing the blob id: 100 % of 195 KiB", run.Error, StringComparison.Ordinal);
        Assert.EndsWith(" \r", run.Error, StringComparison.Ordinal);
        Assert.Single(run.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    [Fact]
    public void Progress_is_not_shown_without_a_terminal()
    {
        using TemporaryFolder folder = new();
        CliRun run =
            CliRun.Of(errorIsTerminal: false, new LeapingClock(), "blob-id", folder.Write("blob", new byte[200_000]), "--n-shards", "7");
        Assert.Equal("", run.Error);
    }

    [Fact]
    public void Out_of_order_reports_do_not_move_progress_backwards()
    {
        using StringWriter output = new(), error = new();
        using CommandConsole console = new(output, error, errorIsTerminal: true, new LeapingClock());
        using ProgressLine line = ProgressLine.Start(console, "Work", 100)!;
        line.Report(80);
        line.Report(40);
        Assert.DoesNotContain("40 %", error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_long_label_is_truncated_to_fit_on_one_line()
    {
        using StringWriter output = new(), error = new();
        using CommandConsole console = new(output, error, errorIsTerminal: true, new LeapingClock());
        using ProgressLine line = ProgressLine.StartUpload(console, new string('n', 100), 4096)!;
        line.Report(2048);
        Assert.EndsWith("nnn…: 50 % of 4 KiB sent, 2 KiB/s, 1 s left", error.ToString(), StringComparison.Ordinal);
        Assert.Equal(1 + 79, error.ToString().Length);
    }
}
