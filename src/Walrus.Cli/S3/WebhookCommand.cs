using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.S3;

namespace Walrus.Cli.S3;

/// <summary>Implements <c>walrus s3 webhook</c>, which retries or discards the events that a webhook has not received.</summary>
internal static class WebhookCommand
{
    public static Command Create(CommandConsole console) =>
        new("webhook", "Manages the events that a webhook has not received. Needs the root key.") { Retry(console), Clear(console) };

    private static Command Retry(CommandConsole console)
    {
        Argument<string> name = CreateName();
        return new Command("retry", "Sends the events that were set aside again. They arrive after newer ones of their keys.") { name }
            .Calls(console, async (s3, parsed, cancellationToken) =>
            {
                S3EventCountBody queued = await s3.RetryEventsAsync(parsed.GetRequiredValue(name), cancellationToken);
                return new FieldReport().Add("queued", queued.Events);
            });
    }

    private static Command Clear(CommandConsole console)
    {
        Argument<string> name = CreateName();
        Option<string> waiting = Flag.Create("--waiting", "Also discard the events that are still waiting.");
        return new Command("clear", "Discards the events that were set aside, and ends the warning about lost events.") { name, waiting }
            .Calls(console, async (s3, parsed, cancellationToken) =>
            {
                S3EventCountBody cleared = await s3.ClearEventsAsync(parsed.GetRequiredValue(name), parsed.Has(waiting), cancellationToken);
                return new FieldReport().Add("discarded", cleared.Events);
            });
    }

    private static Argument<string> CreateName() => new("NAME") { Description = "The webhook, as `walrus s3 status` shows it." };
}
