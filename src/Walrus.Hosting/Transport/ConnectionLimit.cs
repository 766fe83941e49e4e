using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Walrus.Hosting.Transport;

/// <summary>
/// Prevents connections from using up the process's file descriptors, which would make uploads fail and the runtime abort. At the limit,
/// the oldest connection is closed to admit a new one: immediately if it is idle, otherwise after its current request. All listeners of a
/// process share one instance.
/// </summary>
/// <param name="limit">The maximum number of open files.</param>
/// <param name="countOpen">Counts the files that are currently open.</param>
/// <param name="time">The clock. At the limit, files are counted at most once a second.</param>
/// <param name="warn">Receives a warning at most once a minute when the limit is reached.</param>
internal sealed class ConnectionLimit(long limit, Func<int> countOpen, TimeProvider time, Action<string> warn)
{
    // This reserve is for stores, databases and cluster connections, which open more files as they work.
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

    /// <summary>The instance shared by this process.</summary>
    public static ConnectionLimit OfProcess { get; } =
        new(FileDescriptors.Limit, FileDescriptors.Count, TimeProvider.System, Console.Error.WriteLine);

    /// <summary>Admits a connection if there is room, or if an older connection can be closed.</summary>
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

    /// <summary>Reserves a slot for a connection. Returns null if no slot is available.</summary>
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

    /// <summary>Releases a connection's slot.</summary>
    public void Leave(LinkedListNode<Action> place)
    {
        lock (_gate)
        {
            // This connection was asked to close, so its slot was already given to another one.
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
            // Each connection needs a second file while its upload is spooled. Other code opens files too, so recount after a few
            // connections.
            _room = Math.Min((limit - _spare - countOpen() - _open.Count - _leaving) / 2, _spare / 2);
            _full = _room > 0 ? null : time.GetTimestamp();
        }

        return _room > 0;
    }

    /// <summary>Selects the connection to close, unless too many closing connections are still finishing their requests.</summary>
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
