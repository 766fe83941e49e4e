using System.Collections.Immutable;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Events;

namespace Walrus.Dashboard.Watching;

/// <summary>Builds the dashboard's history from the ledger's events, in order. It does not use files or a clock.</summary>
internal sealed class HistoryWriter
{
    public const int EpochsKept = 50;

    private readonly List<PastEpoch> _epochs = [];
    private readonly List<ChallengeStory> _challenges = [];
    private readonly ImmutableDictionary<(LedgerFigure, ObjectId), ulong>.Builder _changes =
        ImmutableDictionary.CreateBuilder<(LedgerFigure, ObjectId), ulong>();

    private ImmutableDictionary<ObjectId, uint> _retirements = ImmutableDictionary<ObjectId, uint>.Empty;

    // The height of the block that ended the last epoch. That block's events also report which nodes were excluded from the committee.
    private ulong? _lastChange;

    /// <summary>Processes the next event.</summary>
    /// <param name="ended">The time of the event's block. It is needed only for events that end an epoch.</param>
    public void Take(LedgerEvent item, DateTimeOffset? ended)
    {
        foreach ((LedgerFigure, ObjectId) changed in FigureTrail.ChangedBy(item.Body))
            _changes[changed] = item.Height;
        RecordEpochs(item, ended);
        if (ChallengeStory.EpochOf(item.Body) is { } epoch)
            Tell(epoch, item);
        _epochs.RemoveRange(0, Math.Max(0, _epochs.Count - EpochsKept));
        _challenges.RemoveRange(0, Math.Max(0, _challenges.Count - EpochsKept));
    }

    /// <summary>Returns whether an event ends an epoch. Epoch 0 is excluded, because it has no data.</summary>
    public static bool EndsEpoch(LedgerEvent item) => item.Body is EpochRewardsPaid { Epoch.Value: > 0 };

    /// <summary>Records that events were skipped, so that it is no longer known when the figures last changed.</summary>
    public void PassOver() => _changes.Clear();

    /// <summary>Returns the history of the events processed so far.</summary>
    /// <param name="isWhole">Whether no events were skipped.</param>
    public EpochHistory ToHistory(bool isWhole) => new([.. Enumerable.Reverse(_epochs)])
    {
        Challenges = [.. Enumerable.Reverse(_challenges)],
        Retirements = _retirements,
        Trail = new FigureTrail(isWhole, _changes.ToImmutable()),
    };

    private void RecordEpochs(LedgerEvent item, DateTimeOffset? ended)
    {
        switch (item.Body)
        {
            case EpochRewardsPaid rewards when EndsEpoch(item):
                _epochs.Add(new PastEpoch(rewards, Challenge: null, ended));
                _lastChange = item.Height;
                break;
            case ChallengeSettled settled when _epochs is [.., var last] && last.Number == settled.Epoch.Value:
                _epochs[^1] = last with { Challenge = settled };
                break;
            case ActiveSetUpdated { Stake: 0 } update when item.Height == _lastChange:
                _epochs[^1] = _epochs[^1] with { Excluded = _epochs[^1].Excluded.Add(update.Node) };
                break;
            case NodeRetired retired:
                _retirements = _retirements.SetItem(retired.Node, retired.Epoch.Value);
                break;
        }
    }

    private void Tell(uint epoch, LedgerEvent item)
    {
        if (_challenges.Count == 0 || _challenges[^1].Epoch != epoch)
            _challenges.Add(new ChallengeStory(epoch));
        _challenges[^1] = _challenges[^1].With(item.Body, item.Height);
    }
}
