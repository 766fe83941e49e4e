using System.Collections.Frozen;
using Walrus.Core.Identifiers;

namespace Walrus.Runtime.Operations.Health;

/// <summary>
/// Says whether a restore is still bringing blobs back from a backup. The ledger lists those blobs, but no node has them yet. So meanwhile
/// the epoch stands still, the nodes take part in no challenge and repair nothing, and S3 expires and moves nothing.
/// </summary>
internal sealed class RestoreHold
{
    private volatile FrozenSet<BlobId> _lost = [];
    private volatile bool _isOn, _mayBeDrill;

    public bool IsOn => _isOn;

    /// <summary>
    /// Whether the restored server may be a drill, beside which the real one still runs. It has the real server's webhooks and receiver of
    /// messages, so it sends them nothing.
    /// </summary>
    public bool MayBeDrill
    {
        get => _mayBeDrill;
        set => _mayBeDrill = value;
    }

    /// <summary>Says why a server that may be a drill holds something back, and how to end that.</summary>
    public static string ExplainDrill(string held) => $"{held} are held back, because this restored server may be a drill. "
        + "If it replaces the old one, run `walrus backup --to` once with --take-over.";

    public void Begin() => _isOn = true;

    /// <param name="lost">The blobs that the restore could not bring back.</param>
    public void End(IEnumerable<BlobId> lost)
    {
        _lost = lost.ToFrozenSet();
        _isOn = false;
    }

    /// <summary>Returns whether the restore has ended without this blob. No node is to blame for lacking it.</summary>
    public bool Excuses(BlobId blob) => _lost.Contains(blob);
}
