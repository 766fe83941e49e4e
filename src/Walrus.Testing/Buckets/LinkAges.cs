using System.Collections.Concurrent;
using System.Globalization;
using Walrus.Client.S3;
using Walrus.Runtime.Operations.Time;
using Walrus.S3;
using Walrus.S3.Protocol.Documents;
using Walrus.S3.Protocol.Requests;

namespace Walrus.Testing;

/// <summary>
/// Tells how far the network's clock has advanced since a presigned link or form was made. It is dated by the machine's clock, in whole
/// seconds. Each advance therefore waits for a new second, which separates the links made before it from those made after it.
/// </summary>
internal sealed class LinkAges(WalrusNetwork network)
{
    private readonly TimeProvider _machine = TimeProvider.System;
    private readonly ConcurrentQueue<(long MachineSecond, DateTimeOffset From)> _advances = new();

    public void Follow(ClockDriver clock) => clock.BeforeAdvance.Enqueue(NoteAdvanceAsync);

    /// <summary>Returns the refusal for a link or a form that has expired. Only version 4 signatures say when they were made.</summary>
    public async Task<S3Exception?> FindRefusalAsync(S3Request request)
    {
        if (request.IsForm)
            return await HasFormExpiredAsync(request) ? S3Exception.AccessDenied("The form's policy has expired.") : null;
        return ParseDate(request.Parameter("X-Amz-Date")) is { } made
            && int.TryParse(request.Parameter("X-Amz-Expires"), CultureInfo.InvariantCulture, out int seconds)
            && HasExpired(made, seconds)
            ? S3Exception.AccessDenied("Request has expired")
            : null;
    }

    private static DateTimeOffset? ParseDate(string? text) => DateTimeOffset.TryParseExact(
        text, SignatureV4.TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset date) ? date : null;

    private async Task<bool> HasFormExpiredAsync(S3Request request)
    {
        Dictionary<string, string> fields = await SignedForm.PeekAsync(request.Http.Request);
        try
        {
            return ParseDate(fields.GetValueOrDefault("x-amz-date")) is { } made && fields.TryGetValue("policy", out string? policy)
                && HasExpired(made, new FormPolicy(policy).Expiration.ToUnixTimeSeconds() - made.ToUnixTimeSeconds());
        }
        catch (S3Exception)
        {
            // S3 refuses the policy for the same reason.
            return false;
        }
    }

    private bool HasExpired(DateTimeOffset made, long seconds)
    {
        DateTimeOffset now = network.Clock.Read().Now;
        return seconds > 0
            && _advances.Any(advance => advance.MachineSecond > made.ToUnixTimeSeconds() && (now - advance.From).TotalSeconds >= seconds);
    }

    private async Task NoteAdvanceAsync(CancellationToken cancellationToken)
    {
        DateTimeOffset next = DateTimeOffset.FromUnixTimeSeconds(_machine.GetUtcNow().ToUnixTimeSeconds() + 1);
        while (next - _machine.GetUtcNow() is { Ticks: > 0 } left)
            await Task.Delay(left + TimeSpan.FromMilliseconds(1), _machine, cancellationToken);
        _advances.Enqueue((next.ToUnixTimeSeconds(), network.Clock.Read().Now));
    }
}
