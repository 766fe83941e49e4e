using System.Collections.Concurrent;
using Walrus.Runtime.Operations.Notifying;
using Walrus.Runtime.Operations.Time;
using Walrus.S3.Catalog;
using Walrus.S3.Model;

namespace Walrus.S3.Notifications;

/// <summary>Posts events to the webhooks that the operator has named. No other URL is ever called.</summary>
internal sealed class WebhookClient(S3Setup setup, NetworkClock clock) : IDisposable
{
    private readonly ConcurrentDictionary<string, Webhook> _targets =
        new(setup.Settings.Webhooks.ToDictionary(static target => target.Name));

    private readonly WebhookPoster _poster = new(setup.Settings.Notifications.RequestTimeout, clock.Underlying);

    public ICollection<string> Targets => _targets.Keys;

    public bool Knows(string target) => _targets.ContainsKey(target);

    /// <summary>Adds or replaces a target. A test network uses this for servers that start after it.</summary>
    public void Add(Webhook target) => _targets[target.Name] = target;

    public async Task<Attempt> PostAsync(string name, StoredEvent stored, CancellationToken cancellationToken)
    {
        Webhook target = _targets[name];
        ReadOnlyMemory<byte> json = EventJson.ForWebhook(stored, setup.Settings.Region, target.Format);
        return await _poster.PostAsync(target.Url, target.Authorization, json, cancellationToken);
    }

    public void Dispose() => _poster.Dispose();
}
