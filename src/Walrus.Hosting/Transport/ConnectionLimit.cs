using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Walrus.Hosting.Process;

namespace Walrus.Hosting.Transport;

/// <summary>
/// Keeps connections from taking the last files that this process may open: without any, stores fail and the runtime ends the process. When
/// there is not enough room, the oldest connection makes way for a new one: at once if it is idle, else after its request. One for all
/// listeners of a process.
/// </summary>
/// <param name="limit">Files that the process may have open.</param>
/// <param name="countOpen">Counts those that it has.</param>
/// <param name="time">While there is no room, it counts once a second.</param>
/// <param name="warn">Hears once a minute that there is no room.</param>
internal sealed class ConnectionLimit(long limit, Func<int> countOpen, TimeProvider time, Action<string> warn)
{
    // Stores, databases and other members of the cluster open more as they work.
    private const int MinSpare = 128;

    private static readonly TimeSpan CountInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);

    private readonly long _spare = Math.Max(limit / 8, MinSpare);
    private readonly Lock _gate = new();
    private readonly LinkedList<Action> _open = [];
    private long _leaving;
    private long _room;
    private long? _full;
    private long? _warned;

    /// <summary>The one of this process.</summary>
    public static ConnectionLimit OfProcess { get; } =
        new(FileDescriptors.Limit, FileDescriptors.Count, TimeProvider.System, Console.Error.WriteLine);

    /// <summary>Lets a connection in when there is room, or another one that can make way.</summary>
    public ConnectionDelegate Guard(ConnectionDelegate next) => async connection =>
    {
        IConnectionLifetimeNotificationFeature? lifetime = connection.Features.Get<IConnectionLifetimeNotificationFeature>();
        if (Enter(() => lifetime?.RequestClose()) is not { } place)
        {
            connection.Abort(new ConnectionAbortedException("This process has no room for more connections."));
            return;
        }

        try
        {
            await next(connection);
        }
        finally
        {
            Leave(place);
        }
    };

    /// <summary>Takes the place of a connection; null when there is none.</summary>
    /// <param name="close">Asks the connection to end after its request.</param>
    public LinkedListNode<Action>? Enter(Action close)
    {
        Action? oldest = null;
        LinkedListNode<Action> place;
        lock (_gate)
        {
            if (HasRoom())
                _room--;
            else if (!TryFindOldest(out oldest))
                return null;
            place = _open.AddLast(close);
        }

        oldest?.Invoke();
        return place;
    }

    /// <summary>Gives the place back.</summary>
    public void Leave(LinkedListNode<Action> place)
    {
        lock (_gate)
        {
            // The place of one that was asked to leave has been taken.
            if (place.List is null)
            {
                _leaving--;
                return;
            }

            _open.Remove(place);
            _room++;
        }
    }

    private bool HasRoom()
    {
        if (_room <= 0 && IsOver(_full, CountInterval))
        {
            // Each connection needs a second file when its upload waits on disk. Others open files as well, so a count is good for a few.
            _room = Math.Min((limit - _spare - countOpen() - _open.Count - _leaving) / 2, _spare / 2);
            _full = _room > 0 ? null : time.GetTimestamp();
        }

        return _room > 0;
    }

    /// <summary>Finds the connection that makes way, unless many that were asked to have requests to finish.</summary>
    private bool TryFindOldest(out Action? close)
    {
        if (IsOver(_warned, WarningInterval))
        {
            _warned = time.GetTimestamp();
            warn($"There is no room for more connections: {_open.Count} are open, and this process may open {limit} files in all. "
                + $"The oldest are being closed. {FileDescriptors.Advice}");
        }

        close = _leaving < _spare / 4 ? _open.First?.Value : null;
        if (close is null)
            return false;
        _open.RemoveFirst();
        _leaving++;
        return true;
    }

    private bool IsOver(long? last, TimeSpan interval) => last is not { } begin || time.GetElapsedTime(begin) >= interval;
}
