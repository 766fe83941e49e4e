using Walrus.System.Tests.S3Clients.Places;

namespace Walrus.System.Tests.S3Clients.Clients;

[Suite(Suite.S3Clients)]
[Needs(Tool.LatestS3Clients)]
public sealed class OneServerApplicationTests(OneServer place) : Applications(place), IClassFixture<OneServer>;

[Suite(Suite.S3Clients)]
[Needs(Tool.LatestS3Clients, Tool.Nginx, Tool.Postgres)]
public sealed class TwoGatewaysApplicationTests(TwoGateways place) : Applications(place), IClassFixture<TwoGateways>;

/// <summary>Tests web applications and administration tools with their default settings.</summary>
public abstract class Applications(Place place) : IDisposable
{
    private const string Status = """status() { curl -sS -o /dev/null -w '%{http_code}' "$ENDPOINT/$BUCKET/$1"; }""";

    private readonly Terminal _shell = new(place, prefersCurrent: true);

    [Fact]
    public Task Boto3_presigned_URLs_work() => _shell.RunAsync("web links");

    [Fact]
    public Task Django_stores_private_and_public_files() => _shell.RunAsync("web django");

    [Theory, InlineData(""), InlineData("page"), InlineData("other")]
    public Task Chromium_uses_forms_presigned_URLs_and_public_files_from_another_origin(string allowed) =>
        _shell.RunAsync($"web chromium {allowed}");

    [Fact]
    public Task OpenTofu_keeps_its_state_encrypted_and_locked() => _shell.RunAsync("""
        aws s3 mb s3://$BUCKET
        cat >main.tf <<END
        terraform {
          backend "s3" {
            bucket                      = "$BUCKET"
            key                         = "state"
            endpoints                   = { s3 = "$ENDPOINT" }
            use_path_style              = true
            encrypt                     = true
            use_lockfile                = true
            skip_credentials_validation = true
            skip_requesting_account_id  = true
          }
        }
        resource "terraform_data" "note" { input = "hello" }
        output "note" { value = terraform_data.note.output }
        END
        tofu init
        tofu apply -auto-approve
        [ "$(tofu output -raw note)" = hello ]
        aws s3api head-object --bucket $BUCKET --key state | grep AES256

        echo '{"ID": "another run"}' | aws s3 cp - s3://$BUCKET/state.tflock
        tofu destroy -auto-approve >refusal 2>&1 && exit 1
        grep 'another run' refusal
        """);

    [Fact]
    public Task Mc_grants_and_revokes_anonymous_access_to_a_bucket() => RunMcAsync("""
        [ $(status public/a) = 403 ]
        mc anonymous set download s3/$BUCKET/public
        [ $(status public/a) = 200 ]
        [ $(status a) = 403 ]
        mc anonymous set public s3/$BUCKET
        mc anonymous get s3/$BUCKET | grep 'is .public'
        curl -sS --fail -T file $ENDPOINT/$BUCKET/anonymous
        mc anonymous set upload s3/$BUCKET
        [ $(status a) = 403 ]
        mc anonymous set private s3/$BUCKET
        mc anonymous set private s3/$BUCKET/public
        [ $(status public/a) = 403 ]
        """);

    [Fact]
    public Task Mc_tags_buckets_and_objects() => RunMcAsync("""
        for target in s3/$BUCKET s3/$BUCKET/a; do
          mc tag set $target 'team=sea lions&year=2026'
          mc tag list $target | grep 'sea lions'
          mc tag remove $target
          (mc tag list $target 2>&1 || true) | grep 'No tags'
        done
        """);

    [Fact]
    public Task Mc_enables_versioning_and_undoes_a_deletion() => RunMcAsync("""
        mc version enable s3/$BUCKET
        mc version info s3/$BUCKET | grep enabled
        echo second | mc pipe s3/$BUCKET/a
        mc rm s3/$BUCKET/a
        [ $(mc ls --versions s3/$BUCKET/a | wc -l) = 3 ]
        mc undo s3/$BUCKET/a
        [ $(mc cat s3/$BUCKET/a) = second ]
        [ $(mc cat --version-id null s3/$BUCKET/a) = first ]
        mc version suspend s3/$BUCKET
        mc rb --force s3/$BUCKET
        """);

    [Fact]
    public Task Mc_edits_lifecycle_rules() => RunMcAsync("""
        mc ilm rule add --prefix public/ --expire-days 30 s3/$BUCKET
        mc ilm rule add --noncurrent-expire-days 7 --expire-delete-marker s3/$BUCKET
        mc ilm rule add --tags 'a=b&c=d' --size-gt 1MiB --expire-days 1 s3/$BUCKET
        mc ilm rule ls s3/$BUCKET | grep public/
        mc stat s3/$BUCKET/public/a | grep Expiration
        mc ilm rule export s3/$BUCKET >rules
        mc ilm rule rm --all --force s3/$BUCKET
        mc ilm rule import s3/$BUCKET <rules
        mc ilm rule export s3/$BUCKET | diff - rules
        """);

    [Fact]
    public Task Mc_sets_retention_and_legal_holds() => RunMcAsync("""
        locked=s3/$BUCKET-locked
        mc mb --with-lock $locked
        mc retention set --default governance 1d $locked
        mc retention info --default $locked | grep GOVERNANCE
        mc cp file $locked/a
        mc cp file $locked/b
        mc retention info $locked/a | grep GOVERNANCE
        mc rm --versions --force $locked/a || true
        mc cat $locked/a | cmp - file
        mc legalhold set $locked/a
        mc legalhold info $locked/a | grep ON
        mc legalhold clear $locked/a
        mc retention clear $locked/a
        mc rm --versions --force $locked/a

        mc retention set --bypass compliance 2d $locked/b
        mc retention info $locked/b | grep COMPLIANCE
        mc rm --versions --force --bypass $locked/b || true
        [ "$(mc ls --versions $locked | awk '{ print $NF }')" = b ]
        """);

    public void Dispose()
    {
        _shell.Dispose();
        GC.SuppressFinalize(this);
    }

    private Task RunMcAsync(string script) => _shell.RunAsync($"""
        {Status}
        mc mb s3/$BUCKET
        echo first >file
        mc cp file s3/$BUCKET/a
        mc cp file s3/$BUCKET/public/a
        {script}
        """);
}
