using Microsoft.Extensions.Time.Testing;
using Walrus.Runtime.Operations.Notifying;
using Walrus.S3;
using Walrus.S3.Catalog;
using Walrus.S3.Model;
using Walrus.S3.Notifications;

namespace Walrus.Network.Tests.S3.Notifications;

/// <summary>Tests the sender with its production limits against slow webhook targets, using a fake clock.</summary>
public sealed class WebhookSenderTests
{
    private const double Step = 0.125, Timeout = 10;

    private readonly FakeTimeProvider _time = new();
    private readonly WebhookSender _sender;
    private readonly List<StoredEvent> _waiting = [];
    private readonly List<Call> _open = [], _queued = [], _running = [];
    private Func<string, double> _secondsFor = static _ => 0;
    private Func<string, int> _statusFor = static _ => 200;
    private Func<int, int> _chooseFromQueue = static _ => 0;
    private double _now;
    private int _workers = 100, _added, _runs, _mostOpen;

    /// <summary>A webhook request. The simulated target processes it even after the sender has timed out.</summary>
    private sealed class Call(string key, double sentAt)
    {
        public string Key => key;

        public double SentAt => sentAt;

        public double DoneAt { get; set; }

        public TaskCompletionSource<Attempt> Response { get; } = new();
    }

    public WebhookSenderTests() => _sender = new WebhookSender(new NotificationLimits(), _time);

    [Theory, InlineData(2, 20, 30), InlineData(3, 20, 30), InlineData(3, 200, 260), InlineData(6, 100, 140), InlineData(8, 100, 160)]
    public async Task A_target_with_one_worker_gets_through_its_backlog_with_few_repetitions(double seconds, int events, int maxRuns)
    {
        (_workers, _secondsFor) = (1, _ => seconds);
        Add("photo", events);

        await RunAsync(maxRuns * seconds * 1.2, until: () => _waiting is []);

        Assert.Empty(_waiting);
        Assert.InRange(_runs, events, maxRuns);
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3), InlineData(4), InlineData(5), InlineData(6)]
    public async Task One_worker_may_take_its_queue_in_any_order(int seed)
    {
        (_workers, _secondsFor, _chooseFromQueue) = (1, static _ => 3, new Random(seed).Next);
        Add("photo", 20);

        await RunAsync(120, until: () => _waiting is []);

        Assert.Empty(_waiting);
        Assert.InRange(_runs, 20, 30);
    }

    [Theory, InlineData(0.1), InlineData(3), InlineData(7)]
    public async Task After_an_outage_a_target_with_many_workers_gets_one_request_and_later_eight_again(double seconds)
    {
        _secondsFor = static _ => 60;
        Add("photo", 250);
        await RunAsync(Timeout + 1);
        _mostOpen = 0;
        await RunAsync(60);
        Assert.Equal(1, _mostOpen);

        (_secondsFor, _mostOpen) = (_ => seconds, 0);
        await RunAsync(1000, until: () => _waiting is []);

        Assert.Equal((0, RequestLimit.Max), (_waiting.Count, _mostOpen));
    }

    [Theory, InlineData(1, 1), InlineData(6, 1), InlineData(30, 1), InlineData(6, 25)]
    public async Task Events_that_hang_delay_no_other_key(int hanging, int secondsBetweenEvents)
    {
        _secondsFor = static key => key.StartsWith("slow", StringComparison.Ordinal) ? 15 : 0;
        for (int round = 0; round < 160; round++)
        {
            Add("slow", round % 5 == 0 && round / 5 < hanging ? 1 : 0);
            Add("quick", 1);
            await RunAsync(1);
            Assert.DoesNotContain(_waiting, static stored => stored.Event.Key.StartsWith("quick", StringComparison.Ordinal));
            await RunAsync(secondsBetweenEvents - 1);
        }

        Assert.Equal(hanging, _waiting.Count);
    }

    [Theory, InlineData(404), InlineData(500)]
    public async Task A_burst_of_events_that_fail_quickly_does_not_pause_other_keys(int status)
    {
        _statusFor = key => key.StartsWith("bad", StringComparison.Ordinal) ? status : 200;
        Add("bad", 100);
        Add("good", 1);

        await RunAsync(4);

        Assert.Equal(100, _waiting.Count);
    }

    [Theory, InlineData(6), InlineData(12), InlineData(200)]
    public async Task Other_keys_do_not_wait_for_a_whole_burst_of_events_that_hang(int hanging)
    {
        _secondsFor = static key => key.StartsWith("slow", StringComparison.Ordinal) ? 15 : 0;
        Add("slow", hanging);
        for (int round = 0; round < 5; round++)
        {
            Add("quick", 20);

            await RunAsync(round == 0 ? 2 * Timeout : 4 * Timeout);

            Assert.Equal(hanging, _waiting.Count);
        }
    }

    [Theory, InlineData(1, 503), InlineData(15, 200)]
    public async Task An_event_that_failed_once_does_not_wait_for_the_whole_backlog(double seconds, int status)
    {
        _secondsFor = key => key == "once1" && _now < 5 ? seconds : 5;
        _statusFor = key => key == "once1" && _now < 5 ? status : 200;
        Add("once", 1);
        Add("photo", 500);

        await RunAsync(90);

        Assert.DoesNotContain(_waiting, static stored => stored.Event.Key == "once1");
    }

    [Fact]
    public async Task Retries_follow_each_other_beside_a_backlog_while_they_succeed()
    {
        (_secondsFor, _statusFor) = (_ => _now < 2 ? 0 : 1, _ => _now < 2 ? 500 : 200);
        Add("early", 50);
        await RunAsync(2);
        Add("photo", 900);

        await RunAsync(100);

        Assert.NotEmpty(_waiting);
        Assert.DoesNotContain(_waiting, static stored => stored.Event.Key.StartsWith("early", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_older_event_that_is_queued_again_waits_for_the_open_request_of_its_key()
    {
        _secondsFor = static _ => 5;
        Add("photo", 1);
        await RunAsync(1);

        _waiting.Insert(0, _waiting[0] with { Sequence = 0 });
        await RunAsync(20);

        Assert.Equal((0, 1), (_waiting.Count, _mostOpen));
    }

    private void Add(string name, int count)
    {
        for (int index = 0; index < count; index++)
            _waiting.Add(new StoredEvent(++_added, Bucket: 1, new ObjectEvent(EventNames.Put, default, "bucket", "owner", name + _added)));
    }

    private async Task RunAsync(double seconds, Func<bool>? until = null)
    {
        for (int step = 0; step < seconds / Step && until?.Invoke() != true; step++)
        {
            _sender.Start(_sender.ChooseDue(_waiting), PostAsync);
            StartWork();
            _time.Advance(TimeSpan.FromSeconds(Step));
            _now += Step;
            Respond();

            DeliveryResults results = new();
            await _sender.CollectAsync(results);
            _waiting.RemoveAll(stored => results.Delivered.Contains(stored.Sequence));
        }
    }

    private Task<Attempt> PostAsync(StoredEvent stored)
    {
        Call call = new(stored.Event.Key, _now);
        _open.Add(call);
        _queued.Add(call);
        (_runs, _mostOpen) = (_runs + 1, Math.Max(_mostOpen, _open.Count));
        return call.Response.Task;
    }

    private void StartWork()
    {
        while (_running.Count < _workers && _queued.Count > 0)
        {
            Call next = _queued[_chooseFromQueue(_queued.Count)];
            next.DoneAt = _now + _secondsFor(next.Key);
            _queued.Remove(next);
            _running.Add(next);
        }
    }

    private void Respond()
    {
        foreach (Call done in _running.FindAll(call => call.DoneAt <= _now))
        {
            _running.Remove(done);
            done.Response.TrySetResult(Attempt.Of(_statusFor(done.Key)));
        }

        foreach (Call late in _open.Where(call => call.SentAt + Timeout <= _now))
            late.Response.TrySetResult(new Attempt(Attempt.Timeout, "It did not respond."));
        _open.RemoveAll(static call => call.Response.Task.IsCompleted);
    }
}
