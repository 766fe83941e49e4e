using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.S3;
using Walrus.Client.Text;

namespace Walrus.Cli.S3;

/// <summary>Implements <c>walrus s3 verify</c>.</summary>
internal static class VerifyKeysCommand
{
    private const string DefaultRate = "20MiB";

    public static Command Create(CommandConsole console)
    {
        Option<string> bucket = new("--bucket") { Description = "Check only this bucket.", HelpName = "NAME" };
        Option<string> read = Flag.Create("--read", "Also have the server read every object, which finds damage that no node has noticed.");
        Option<string> rate = new Option<string>("--rate")
        {
            Description = $"Bytes to read per second with --read; {DefaultRate} if not given.",
            HelpName = "SIZE",
        }.Accept(static text => ParseRate(text) is not null, "a size of at least 64KiB, such as 100MiB");
        Command command = new("verify", "Lists the keys that are lost or at risk, and exits with 1 if there are any.")
            { bucket, read, rate };
        command.Validators.Add(result =>
        {
            if (result.GetResult(rate) is not null && result.GetResult(read) is null)
                result.AddError("--rate needs --read.");
        });
        return command.Calls(console, async (s3, parsed, cancellationToken) =>
        {
            long? readRate = parsed.Has(read) ? ParseRate(parsed.GetValue(rate) ?? DefaultRate) : null;
            VerifyReport report = new();
            Action<S3VerifiedBody> progress = readRate is null ? static _ => { } : new ReadProgress(console).Show;
            await s3.VerifyAsync(parsed.GetValue(bucket), progress + report.Add, cancellationToken, readRate);
            if (report.Failure is not { } failure)
                return report;
            console.Write(report, parsed.WantsJson());
            throw failure;
        });
    }

    private static long? ParseRate(string text) =>
        Quantity.TryParseSize(text, out long bytes) && bytes >= S3VerifiedBody.MinReadRate ? bytes : null;

    /// <summary>Prints whole lines rather than a progress bar, because a run of many hours usually writes to a log.</summary>
    private sealed class ReadProgress(CommandConsole console)
    {
        private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

        private long _total;
        private long? _shownAt;

        public void Show(S3VerifiedBody line)
        {
            _total = line.TotalBytes ?? _total;
            if (line.ReadBytes is not { } read || (_shownAt is { } shown && console.Clock.GetElapsedTime(shown) < Period))
                return;
            _shownAt = console.Clock.GetTimestamp();
            console.Error.WriteLine($"Read {HumanText.Size(read)} of about {HumanText.Size(_total)}");
        }
    }
}
