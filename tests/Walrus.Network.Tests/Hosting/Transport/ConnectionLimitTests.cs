using Microsoft.Extensions.Time.Testing;
using Walrus.Hosting.Transport;

namespace Walrus.Network.Tests.Hosting.Transport;

public sealed class ConnectionLimitTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly List<string> _warnings = [];
    private readonly HashSet<int> _open = [];
    private readonly List<int> _asked = [];
    private int _others = 450;
    private int _last;

    [Theory]
    [InlineData(1024)]
    [InlineData(4096)]
    public void The_limit_reserves_descriptors_for_uploads_and_for_the_rest_of_the_process(int limit)
    {
        ConnectionLimit room = Create(limit);
        Fill(room);
        Assert.InRange(_open.Count, (limit - _others) / 4, (limit - _others - 128) / 2);
        Assert.Contains($"may open {limit} files", Assert.Single(_warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void At_the_limit_old_connections_are_asked_to_close_and_new_ones_are_rejected_until_they_do()
    {
        ConnectionLimit room = Create(limit: 1024);
        List<LinkedListNode<Action>> places = Fill(room);
        Assert.Equal([1], _asked);
        while (Enter(room) is { } place)
            places.Add(place);
        Assert.Equal(Enumerable.Range(1, 32), _asked);

        Leave(room, places[0], number: 1);
        Assert.NotNull(Enter(room));
        Assert.Null(Enter(room));
    }

    [Fact]
    public void A_closed_connection_frees_its_slot_immediately_and_a_closed_file_after_a_second()
    {
        ConnectionLimit room = Create(limit: 1024);
        List<LinkedListNode<Action>> places = Fill(room);
        Leave(room, places[7], number: 8);
        Enter(room);
        Assert.Single(_asked);
        _others -= 100;
        _time.Advance(TimeSpan.FromSeconds(1));
        Enter(room);
        Assert.Single(_asked);
    }

    [Fact]
    public void Connections_are_rejected_when_other_files_use_up_the_descriptors()
    {
        ConnectionLimit room = Create(limit: 1024);
        _others = 1000;
        Assert.Null(Enter(room));
    }

    private ConnectionLimit Create(int limit) => new(limit, () => _others + _open.Count, _time, _warnings.Add);

    /// <summary>Adds connections until the first one is asked to close.</summary>
    private List<LinkedListNode<Action>> Fill(ConnectionLimit room)
    {
        List<LinkedListNode<Action>> places = [];
        while (_asked.Count == 0)
            places.Add(Enter(room)!);
        return places;
    }

    private LinkedListNode<Action>? Enter(ConnectionLimit room)
    {
        // The operating system has already opened the connection's descriptor when the limit is checked.
        int number = ++_last;
        _open.Add(number);
        LinkedListNode<Action>? place = room.Enter(() => _asked.Add(number));
        if (place is null)
            _open.Remove(number);
        return place;
    }

    private void Leave(ConnectionLimit room, LinkedListNode<Action> place, int number)
    {
        _open.Remove(number);
        room.Leave(place);
    }
}
