using System.Text.Json;
using Walrus.Client.Json;
using Walrus.Runtime.Operations.Health;
using Walrus.Runtime.Operations.Time;

namespace Walrus.Runtime.Operations.Notifying;

/// <summary>Posts messages to <c>--notify-url</c>. Thread-safe.</summary>
internal sealed class MessageSender(NotifySettings settings, NoticeTimes times, ProcessIdentity identity, NetworkClock clock) : IDisposable
{
    private readonly WebhookPoster _poster = new(times.RequestTimeout, clock.Underlying);
    private int _accepted;

    /// <summary>How many messages the receiver has accepted, including tests.</summary>
    public int Accepted => Volatile.Read(ref _accepted);

    public Task<Attempt> SendAsync(NoticeBody[] notices, CancellationToken cancellationToken) =>
        PostAsync(MessageWriter.Write(notices, settings.Link), cancellationToken);

    public Task<Attempt> SendTestAsync(CancellationToken cancellationToken) =>
        PostAsync(MessageWriter.WriteTest(identity.Name, settings.Link), cancellationToken);

    public void Dispose() => _poster.Dispose();

    private async Task<Attempt> PostAsync(MessageBody message, CancellationToken cancellationToken)
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(message, ApiJson.Writing.GetTypeInfo<MessageBody>());
        Attempt attempt = await _poster.PostAsync(settings.Url, authorization: null, json, cancellationToken);
        if (attempt.IsAccepted)
            Interlocked.Increment(ref _accepted);
        return attempt;
    }
}
