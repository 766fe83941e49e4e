using Microsoft.Extensions.Time.Testing;
using Walrus.Runtime.Operations.Notifying;
using Walrus.S3;
using Walrus.S3.Notifications;

namespace Walrus.Network.Tests.S3.Notifications;

public sealed class RetryScheduleTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly RetrySchedule _schedule;

    public RetryScheduleTests() => _schedule = new RetrySchedule(new NotificationLimits().FirstRetry, _time);

    [Theory]
    [InlineData(307), InlineData(401), InlineData(403), InlineData(404), InlineData(408), InlineData(429), InlineData(500), InlineData(503)]
    public void An_outage_never_sets_an_event_aside_and_its_pauses_are_bounded(int status)
    {
        for (int round = 0; round < 100; round++)
        {
            _time.Advance(_schedule.RetryPause);
            Assert.Empty(Record((1, status), (2 + round, status)));
        }

        Assert.Equal(TimeSpan.FromSeconds(8), _schedule.RetryPause);
        Assert.Equal(TimeSpan.FromSeconds(status is 429 or 503 ? 8 : 0), _schedule.Pause);
        Assert.False(_schedule.IsDue(1));
        _time.Advance(TimeSpan.FromSeconds(32));
        Assert.True(_schedule.IsDue(1));
        Assert.Equal(TimeSpan.Zero, _schedule.Pause);
    }

    [Fact]
    public void An_event_that_fails_again_delays_other_retries_but_no_new_event()
    {
        Record((1, 503), (2, 503));
        _time.Advance(TimeSpan.FromSeconds(1));

        Record((1, 503));

        Assert.Equal((false, true), (_schedule.IsDue(2), _schedule.IsDue(3)));
    }

    [Fact]
    public void An_event_is_set_aside_at_its_eighth_rejection_without_pausing_the_target()
    {
        for (int round = 1; round < 8; round++)
            Assert.Empty(Record((1, 400)));

        Assert.Equal([1], Record((1, 400)));
        Assert.Equal((TimeSpan.Zero, false), (_schedule.Pause, _schedule.HasFailures));
    }

    [Theory, InlineData(404, true), InlineData(429, false), InlineData(500, false)]
    public void Only_a_client_error_sets_an_event_aside_while_others_are_accepted(int status, bool isSetAside)
    {
        long[] setAside = [.. Enumerable.Range(2, 9).SelectMany(other => Record((1, status), (other, 200)))];

        Assert.Equal(isSetAside ? [1] : [], setAside);
        Assert.Equal(TimeSpan.Zero, _schedule.Pause);
    }

    [Fact]
    public void Events_that_are_no_longer_waiting_are_forgotten()
    {
        Record((1, 500));

        _schedule.KeepOnly([2]);

        Assert.False(_schedule.HasFailures);
    }

    /// <summary>Reports each HTTP status to the schedule, and returns the sequence numbers of the events that it sets aside.</summary>
    private List<long> Record(params (long Sequence, int Status)[] responses)
    {
        List<long> setAside = [];
        foreach ((long sequence, int status) in responses)
        {
            if (status == 200)
                _schedule.RecordSuccess(sequence);
            else if (_schedule.RecordFailure(sequence, Attempt.Of(status), isTargetWorking: false))
                setAside.Add(sequence);
        }

        return setAside;
    }
}
