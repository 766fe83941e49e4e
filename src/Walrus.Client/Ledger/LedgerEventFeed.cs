using System.Net.Http.Headers;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Walrus.Client.Json;

namespace Walrus.Client.Ledger;

/// <summary>Streams ledger events. If the connection is lost, it reconnects and resumes after the last event received.</summary>
/// <param name="ledger">The ledger API.</param>
/// <param name="time">The clock for the delay between connections.</param>
internal sealed class LedgerEventFeed(LedgerClient ledger, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Streams events from a position until cancelled.</summary>
    /// <exception cref="LedgerApiException">The position is no longer retained, or the API returned another permanent error.</exception>
    public async IAsyncEnumerable<LedgerEventAnswer> FollowAsync(
        ulong from, IReadOnlyCollection<string>? kinds = null, [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        while (true)
        {
            await using IAsyncEnumerator<LedgerEventAnswer> connection =
                ConnectAsync(from, kinds, cancellation).GetAsyncEnumerator(cancellation);
            while (await MovesAsync(connection, cancellation).ConfigureAwait(false))
            {
                from = connection.Current.Position + 1;
                yield return connection.Current;
            }

            await Task.Delay(Pause, time, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Advances to the next event. Returns false if the connection ended or failed transiently.</summary>
    private static async ValueTask<bool> MovesAsync(IAsyncEnumerator<LedgerEventAnswer> connection, CancellationToken cancellationToken)
    {
        try
        {
            return await connection.MoveNextAsync().ConfigureAwait(false);
        }
        catch (Exception ex) when (!cancellationToken.IsCancellationRequested
            && ex is IOException or LedgerApiException { Code: null or >= System.Net.HttpStatusCode.InternalServerError })
        {
            return false;
        }
    }

    private async IAsyncEnumerable<LedgerEventAnswer> ConnectAsync(
        ulong from, IReadOnlyCollection<string>? kinds, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using HttpRequestMessage request =
            new(HttpMethod.Get, new Uri(LedgerClient.Path($"/v1/ledger/events?from={from}{LedgerClient.Kinds(kinds)}"), UriKind.Relative));
        request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("text/event-stream"));
        using HttpResponseMessage answer = await ledger.SendAsync(request, cancellationToken).ConfigureAwait(false);
        Stream body = await answer.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        SseParser<LedgerEventAnswer> parser = SseParser.Create(body, static (_, data) =>
        {
            try
            {
                using JsonDocument json = JsonDocument.Parse(data.ToArray());
                return ApiJson.Read<LedgerEventBody>(json.RootElement).ToEvent();
            }
            catch (Exception ex) when (ex is JsonException or FormatException or InvalidOperationException)
            {
                throw new LedgerApiException($"An event of the ledger API is malformed: {ex.Message}", ex);
            }
        });
        await foreach (SseItem<LedgerEventAnswer> item in parser.EnumerateAsync(cancellationToken).ConfigureAwait(false))
            yield return item.Data;
    }
}
