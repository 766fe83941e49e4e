using Walrus.Support.Servers;
using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Clients;

[Suite(Suite.S3Clients)]
[Needs(Tool.LatestS3Clients)]
public sealed class OneServerNotificationTests() : NotificationClients(new OneServer { Nodes = 4 });

[Suite(Suite.S3Clients)]
[Needs(Tool.LatestS3Clients, Tool.Nginx, Tool.Postgres)]
public sealed class TwoGatewaysNotificationTests() : NotificationClients(new TwoGateways { Nodes = 4 });

/// <summary>Configures and receives events with real clients. With two gateways, requests alternate between them.</summary>
public abstract class NotificationClients(Place place) : IAsyncLifetime
{
    // A listener gives no sign that it is ready, so each script writes until the first change has been seen.
    private const string Prelude = """
        eventually() { for _ in $(seq 150); do if eval "$1"; then return; fi; sleep 0.2; done; echo "Never true: $1"; false; }
        mc mb s3/$BUCKET
        echo content >file
        """;

    private readonly WebhookTarget _target = new();
    private readonly Terminal _shell = new(place, prefersCurrent: true);

    public async ValueTask InitializeAsync()
    {
        await _target.SetModeAsync(TargetMode.Responding);
        (place.Environment["Walrus__S3Webhooks"], place.Environment["Walrus__S3WebhookTokens"]) = ($"inbox={_target.Url}", "inbox=secret");
        await place.InitializeAsync();
    }

    [Fact]
    public async Task Mc_and_boto3_configure_a_webhook_whose_events_pass_the_schema_of_AWS_Powertools()
    {
        await _shell.RunAsync($"""
            {Prelude}
            mc event add s3/$BUCKET arn:minio:sqs::inbox:webhook --suffix .txt
            mc event add s3/$BUCKET arn:minio:sqs::inbox:webhook --suffix .txt --ignore-existing
            mc event ls s3/$BUCKET | grep 'inbox:webhook.*ObjectCreated.*\.txt'
            mc event add s3/$BUCKET arn:minio:sqs::typo:webhook >refusal 2>&1 && exit 1
            grep "no webhook named 'typo'" refusal
            mc cp file "s3/$BUCKET/crème brûlée/a+b.txt"
            mc cp file s3/$BUCKET/ignored.jpg
            mc rm "s3/$BUCKET/crème brûlée/a+b.txt"
            mc event rm s3/$BUCKET arn:minio:sqs::inbox:webhook --event put,delete,get --suffix .txt
            python3 "$here/notifications.py"
            """);

        ReceivedEvent[] events = await _target.WaitForAsync(3);
        Assert.All(events, static received => Assert.Equal("Bearer secret", received.Headers["Authorization"]));
        await File.WriteAllLinesAsync(_shell.PathOf("events"), events.Select(static received => received.Json));
        await _shell.RunAsync("node \"$here/notifications.cjs\" parse <events");
        Assert.Equal(
            ["ObjectCreated:Put crème brûlée/a+b.txt", "ObjectCreated:Put in/100% 海象", "ObjectRemoved:Delete crème brûlée/a+b.txt"],
            _shell.Lines.Order(StringComparer.Ordinal));
    }

    [Fact]
    public Task Mc_watches_and_mirrors_and_minio_js_listens() => _shell.RunAsync($"""
        {Prelude}
        mkdir copy
        mc mb s3/$BUCKET-copy
        set -m
        trap 'for job in $(jobs -p); do kill -- -$job; done' EXIT
        mc watch --json s3/$BUCKET >watched &
        mc watch --json s3 >everything &
        mc mirror --watch --remove s3/$BUCKET copy >mirrored &
        mc mirror --watch --remove s3/$BUCKET s3/$BUCKET-copy >>mirrored &
        set +m
        eventually 'mc cp file s3/$BUCKET/ready >/dev/null; grep -q ready watched && grep -q ready everything && [ -e copy/ready ]'
        eventually 'mc cp file s3/$BUCKET/steady >/dev/null; mc stat s3/$BUCKET-copy/steady >/dev/null 2>&1'

        key='dir/crème a+b'
        mc cp file "s3/$BUCKET/$key"
        eventually 'cmp -s file "copy/$key" && mc cat "s3/$BUCKET-copy/$key" 2>/dev/null | cmp -s - file'
        mc rm "s3/$BUCKET/$key"
        eventually '[ ! -e "copy/$key" ] && ! mc stat "s3/$BUCKET-copy/$key" >/dev/null 2>&1'
        eventually 'grep -F "$key" watched | grep -q s3:ObjectRemoved:Delete'
        eventually 'grep -F "$key" everything | grep -q s3:ObjectCreated:Put'
        if grep '"status":"error"' watched everything; then exit 1; fi

        node "$here/notifications.cjs" listen
        """);

    [Fact]
    public Task A_mirror_follows_the_current_version() => _shell.RunAsync($$"""
        {{Prelude}}
        mkdir copy
        mc version enable s3/$BUCKET
        set -m
        trap 'for job in $(jobs -p); do kill -- -$job; done' EXIT
        mc mirror --watch --overwrite --remove s3/$BUCKET copy >mirrored &
        set +m
        eventually 'mc cp file s3/$BUCKET/ready >/dev/null; [ -e copy/ready ]'
        versions() { mc ls --versions --json "s3/$BUCKET/$1" | grep -o '"versionId":"[^"]*' | cut -d'"' -f4; }

        for text in one two three; do
          echo $text >next; mc cp next s3/$BUCKET/key
          eventually 'cmp -s next copy/key'
        done
        mc rm --version-id "$(versions key | tail -1)" s3/$BUCKET/key
        mc cp file s3/$BUCKET/later
        eventually '[ -e copy/later ]'
        grep three copy/key
        mc rm --version-id "$(versions key | head -1)" s3/$BUCKET/key
        eventually 'grep -q two copy/key'
        """);

    [Fact]
    public Task Two_active_mirrors_copy_each_object_once() => _shell.RunAsync($$"""
        {{Prelude}}
        export MC_HOST_other="${ENDPOINT%%/*}//$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY@${ENDPOINT##*/}"
        east=s3/$BUCKET west=other/$BUCKET-west
        mc mb $west
        mc version enable $east
        mc version enable $west
        set -m
        trap 'for job in $(jobs -p); do kill -- -$job; done' EXIT
        mc mirror --active-active $east $west >mirrored &
        mc mirror --active-active $west $east >>mirrored &
        set +m
        eventually 'mc cp file $east/ready >/dev/null; mc stat $west/ready >/dev/null 2>&1'
        eventually 'mc cp file $west/steady >/dev/null; mc stat $east/steady >/dev/null 2>&1'

        # The later round trips give a loop the time to copy the first object again.
        for round in 1 2 3; do
          mc cp file $east/out$round; eventually 'mc stat $west/out$round >/dev/null 2>&1'
          mc cp file $west/back$round; eventually 'mc stat $east/back$round >/dev/null 2>&1'
        done
        [ "$({ mc ls --versions $east/out1; mc ls --versions $west/out1; } | wc -l)" = 2 ]
        """);

    public async ValueTask DisposeAsync()
    {
        _shell.Dispose();
        await place.DisposeAsync();
        _target.Dispose();
        GC.SuppressFinalize(this);
    }
}
