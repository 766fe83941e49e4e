using System.Diagnostics;

namespace Walrus.Client.Watching;

/// <summary>Adds steps to the current trace.</summary>
internal static class Spans
{
    /// <summary>Names the span of the request that is being handled, in place of its method and route.</summary>
    public static void NameRequest(string operation) => Activity.Current?.SetTag("walrus.operation", operation);

    /// <summary>Marks a span as failed. It gets only the error's type, because the text may quote a file's name or a secret.</summary>
    public static void Fail(this Activity span, Exception exception) =>
        span.SetStatus(ActivityStatusCode.Error).SetTag("error.type", exception.GetType().FullName);

    /// <summary>Runs a step in a span of its own, which records whether the step has failed.</summary>
    /// <param name="name">The span's name.</param>
    /// <param name="step">The work to trace.</param>
    /// <param name="tag">The attribute that says what the step concerns.</param>
    /// <param name="kind">Background work is traced only if this is <see cref="ActivityKind.Consumer"/>.</param>
    public static async Task RunAsync(
        string name, Func<Task> step, (string Key, object Value) tag, ActivityKind kind = ActivityKind.Internal)
    {
        using Activity? span = WalrusTelemetry.Activities.StartActivity(name, kind)?.SetTag(tag.Key, tag.Value.ToString());
        try
        {
            await step().ConfigureAwait(false);
        }
        catch (Exception exception) when (span is not null)
        {
            span.Fail(exception);
            throw;
        }
    }
}
