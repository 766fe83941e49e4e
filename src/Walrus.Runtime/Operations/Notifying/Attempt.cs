namespace Walrus.Runtime.Operations.Notifying;

/// <summary>The result of one request to a webhook.</summary>
/// <param name="Result">The status code, or a word for the kind of failure. Metrics use it as a label.</param>
/// <param name="Cause">A description of the failure, which contains no part of the URL. It is null if the event was accepted.</param>
internal sealed record Attempt(string Result, string? Cause)
{
    public const string Timeout = "timeout";

    public int Status { get; private init; }

    /// <summary>The pause that the target has asked for with <c>Retry-After</c>.</summary>
    public TimeSpan? RetryAfter { get; init; }

    public bool IsAccepted => Cause is null;

    /// <summary>Whether the status says that something is wrong with this event. The excluded codes ask for a retry.</summary>
    public bool RejectsEvent => Status is >= 400 and < 500 and not (408 or 421 or 425 or 429) && !IsAmbiguous;

    /// <summary>Whether the status may concern this event, but may also be due to a wrong token or a missing route.</summary>
    public bool IsAmbiguous => Status is 401 or 403 or 404 or 405 or 407;

    /// <summary>Whether the target seems to be down or overloaded. Other failures may concern only this event.</summary>
    public bool IsOutage => Status is 0 or 429 or 502 or 503 or 504;

    public bool IsTimeout => Result == Timeout;

    public static Attempt Of(int status)
    {
        string? cause = status switch
        {
            >= 200 and < 300 => null,
            >= 300 and < 400 => $"It responded with {status}, and redirects are not followed.",
            401 or 403 => $"It responded with {status}. Check its token.",
            _ => $"It responded with {status}.",
        };
        return new Attempt($"{status}", cause) { Status = status };
    }
}
