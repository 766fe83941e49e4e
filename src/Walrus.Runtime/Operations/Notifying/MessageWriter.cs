using System.Text.Json;
using System.Text.RegularExpressions;
using Walrus.Client.Health;
using Walrus.Client.Json;
using Walrus.Client.Text;

namespace Walrus.Runtime.Operations.Notifying;

/// <summary>Puts notices into words. A message never has an incident's reason, which may name folders and addresses.</summary>
internal static partial class MessageWriter
{
    // ntfy shows a message only up to 4,096 bytes.
    private const int MaxListed = 10, MaxProcesses = 3;

    public static MessageBody WriteTest(string process, Uri? link) => Write(
        MessageBody.Test, "This is a test", ["Messages about incidents will arrive here.", $"Sent by {Disarm(process)}."], link);

    /// <summary>Returns the next message of one notice, or of several with the same problem.</summary>
    public static MessageBody Write(NoticeBody[] notices, Uri? link)
    {
        NoticeBody first = notices[0];
        IncidentBody incident = Pick(first);
        ProblemKind kind = Problems.Get(incident.Problem);
        string happening = first.Sent > 0 ? MessageBody.Ended : incident.IsOngoing() ? MessageBody.Began : MessageBody.Happened;
        string?[] lines =
        [
            incident.Details is { } details ? Disarm(details) : null,
            .. (incident.Consequences ?? []).Take(MaxListed).Select(static title => $"{Disarm(title)}."),
            happening == MessageBody.Ended ? null : kind.Advice,
            happening == MessageBody.Began && first.IsRepeat ? "It has come back, so its end is reported only once it stays away." : null,
            $"Reported by {HumanText.Names(ListProcesses(incident))}.",
        ];
        return Write(happening, WriteTitle(notices), lines, link) with
        {
            Problem = Disarm(kind.Name),
            Risk = JsonNamingPolicy.SnakeCaseLower.ConvertName($"{kind.Risk}"),
            Remedy = kind.Remedy,
            Incidents = [.. notices.Take(MaxListed).Select(Describe)],
        };
    }

    /// <summary>
    /// Replaces every character that could form a mention, a link or markup. Other operators choose the names of their nodes. Escaping
    /// would not do, because each receiver has its own rules, and most turn a bare <c>example.com</c> into a link.
    /// </summary>
    public static string Disarm(string text) => Risky().Replace(text, "·");

    private static MessageBody Write(string happening, string title, string?[] lines, Uri? link)
    {
        string message = string.Join('\n', lines.Append(link?.AbsoluteUri).OfType<string>());
        string text = $"{title}\n{message}".Replace("&", "&amp;").Replace("<", "&lt;").Replace(">", "&gt;");
        return new MessageBody(text, happening, title, message, link?.AbsoluteUri, Problem: null, Risk: null, Remedy: null, Incidents: []);
    }

    private static string WriteTitle(NoticeBody[] notices)
    {
        string title = notices[0] switch
        {
            { Sent: 0, First: var first } => Tell(first),
            { IsAbandoned: true, First: var first } => $"No longer reported: {Tell(first)}",
            var ended => $"Resolved: {Tell(ended.Last!)}",
        };
        return notices.Length == 1 ? title : $"{title} (and {notices.Length - 1} more like it)";

        static string Tell(IncidentBody incident) => Disarm(IncidentWords.Describe(incident));
    }

    private static IncidentBody Pick(NoticeBody notice) => notice.Sent == 0 ? notice.First : notice.Last!;

    private static string[] ListProcesses(IncidentBody incident) => [.. (incident.Processes ?? []).Take(MaxProcesses).Select(Disarm)];

    private static MessageIncidentBody Describe(NoticeBody notice)
    {
        IncidentBody incident = Pick(notice);
        string? subject = incident.Subject is { } name ? Disarm(name) : null;
        return new MessageIncidentBody(notice.Id, subject, ListProcesses(incident), notice.First.StartMs, incident.EndMs);
    }

    // A period or a colon is harmless at the end of a word.
    [GeneratedRegex(@"[^\p{L}\p{Nd} ,;'()%_.:-]|[.:](?! |\z)")]
    private static partial Regex Risky();
}
