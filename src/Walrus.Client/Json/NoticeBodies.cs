using System.ComponentModel;

namespace Walrus.Client.Json;

/// <summary>What a process with <c>--notify-url</c> knows about the cluster's messages. It saves this, and shows it to its peers.</summary>
internal sealed record NoticeBookBody(
    string Process,
    [Description("When the process started, in Unix milliseconds.")] long StartedMs,
    NoticeBody[] Notices);

/// <summary>An incident that the receiver of <c>--notify-url</c> has been told about, or is still to be told about.</summary>
internal sealed record NoticeBody(
    string Id,
    [Description("Equal for all incidents of one problem and one subject.")] string Key,
    [Description("Rises with each beginning and each end. Messages are sent in this order.")] long Order,
    [Description("The incident when it began.")] IncidentBody First,
    [Description("The incident when it ended; null while it lasts, and for an event.")] IncidentBody? Last = null,
    [Description("How many of its messages the receiver has accepted.")] int Sent = 0,
    [Description("Whether it came back soon after its last end.")] bool IsRepeat = false,
    [Description("Whether it was given up, because no process reports it or its end.")] bool IsAbandoned = false)
{
    public bool IsOpen() => First.IsOngoing() && Last is null;

    public int CountUnsent() => (Last is null ? 1 : 2) - Sent;
}

/// <summary>The JSON that is posted to <c>--notify-url</c>.</summary>
/// <remarks>Mattermost has its own meaning for some names, such as <c>type</c>, <c>channel</c> and <c>priority</c>. Avoid them.</remarks>
/// <param name="Text">The title and the message, escaped for Slack.</param>
/// <param name="Message">Everything below the title, as plain text.</param>
internal sealed record MessageBody(
    string Text, string Event, string Title, string Message, string? Link, string? Problem, string? Risk, string? Remedy,
    MessageIncidentBody[] Incidents)
{
    public const string Began = "began", Ended = "ended", Happened = "happened", Test = "test";
}

internal sealed record MessageIncidentBody(string Id, string? Subject, string[] Processes, ulong StartMs, ulong? EndMs);
