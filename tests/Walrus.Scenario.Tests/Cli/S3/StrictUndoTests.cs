using System.Text;
using Walrus.Client.S3;
using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Support.S3;

namespace Walrus.Scenario.Tests.Cli.S3;

/// <summary>Tests what the root key may do to a bucket with undo, and the commands that do it when S3 refuses.</summary>
public sealed class StrictUndoTests
{
    private const string Force = "x-amz-bypass-governance-retention: true|x-minio-force-delete: true";

    private static readonly byte[] Suspended = "<VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>"u8.ToArray();

    [Fact]
    public async Task No_S3_request_of_the_root_key_destroys_a_version()
    {
        await using UndoSite site = await UndoSite.StartAsync();
        TestBucket root = site.Bucket;
        (await root.SendAsync("DELETE ", headers: Force)).Is("403 AccessDenied");
        await site.PutAsync("key", 1);
        await root.DeleteAsync("key");
        await site.PutAsync("key", 2);
        string[] versions = await site.ListVersionsAsync();

        Assert.Equal(3, versions.Length);
        foreach (string version in versions)
        {
            (await root.SendAsync($"DELETE key?versionId={version}", headers: Force)).Is("403 AccessDenied");
            string list = $"<Delete><Object><Key>key</Key><VersionId>{version}</VersionId></Object></Delete>";
            Assert.Equal(["AccessDenied"], (await root.SendAsync("POST ?delete", Encoding.UTF8.GetBytes(list), Force)).All("Code"));
        }

        (await root.SendAsync("PUT ?versioning", Suspended)).Is("403 AccessDenied");
        (await root.SendAsync("DELETE ", headers: Force)).Is("403 AccessDenied");
        (await root.SendAsync("PUT ", headers: "x-walrus-undo: off")).Is("409 BucketAlreadyOwnedByYou");
        (await root.SendAsync("DELETE key", headers: Force)).Is("204");
        Assert.Contains("add --undo off", (await site.RunAsync("bucket", "set", "photos", "--versioning", "suspended")).Error);
        Assert.Equal(versions.Order(), (await site.ListVersionsAsync()).Intersect(versions).Order());
    }

    [Fact]
    [Needs(Tool.Shell)]
    public async Task The_commands_in_a_refusal_work_as_printed()
    {
        const string Key = "it's/my $HOME & more";
        await using UndoSite site = await UndoSite.StartAsync();
        string[] versions = [await site.PutAsync(Key, 1), await site.PutAsync(Key, 2)];
        string[] commands = (await site.Bucket.SendAsync($"DELETE {Key}?versionId={versions[1]}")).All("Message")[0].Split('`');

        await site.PasteAsync(commands[1]);
        await site.Bucket.AssertHoldsAsync(Key, [1]);

        await site.PasteAsync(commands[3]);
        await site.Bucket.DeleteAsync($"{Key}?versionId={versions[0]}");
        (await site.Bucket.SendAsync("DELETE ")).Is("204");
    }

    [Fact]
    public async Task Deleting_a_version_needs_the_root_key_an_unlocked_version_and_consent_at_a_terminal()
    {
        await using UndoSite site = await UndoSite.StartAsync();
        await site.Bucket.EnableLockAsync();
        string held = (await site.Bucket.PutAsync("key", [1], "x-amz-object-lock-legal-hold: ON")).Headers["x-amz-version-id"];
        string latest = await site.PutAsync("key", 2);
        TestBucket application = await site.Bucket.WithKeyAsync(new());

        (await application.SendAsync($"DELETE /_walrus/versions/photos?key=key&versionId={latest}")).Is("403 AccessDenied");
        (await site.Bucket.SendAsync("DELETE /_walrus/versions/photos?key=key")).Is("400 InvalidArgument");
        Assert.Contains("legal hold", (await site.RunAsync("delete-version", "photos/key", "--version-id", held)).Error);
        Assert.Contains("NoSuchVersion", (await site.RunAsync("delete-version", "photos/other", "--version-id", latest)).Error);
        Assert.Contains("not confirmed", (await site.AnswerAsync("n", "delete-version", "photos/key", "--version-id", latest)).Error);
        Assert.Equal([latest, held], await site.ListVersionsAsync());

        Assert.Equal(0, (await site.AnswerAsync("y", "delete-version", "s3://photos/key", "--version-id", latest)).ExitCode);
        Assert.Equal([held], await site.ListVersionsAsync());
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_plan_says_if_versions_were_deleted_early_since_its_moment(bool isStrict)
    {
        await using UndoSite site = await UndoSite.StartAsync(isStrict);
        string version = await site.PutAsync("key", 1);
        DateTimeOffset before = await site.BeginSecondAsync(), deleted = await site.BeginSecondAsync();
        Assert.DoesNotContain("early", $"{await PlanAsync(before)}");

        if (!isStrict)
            await site.Bucket.DeleteAsync($"key?versionId={version}");
        else
            await site.RunAsync("delete-version", "photos/key", "--version-id", version);

        CliRun plan = await PlanAsync(before);
        Assert.Contains("has deleted versions of this bucket early", plan.Error);
        Assert.Matches($"deleted early +{RewindTime.FormatSecond(deleted)}", plan.Out);
        Assert.DoesNotContain("early", $"{await PlanAsync(await site.BeginSecondAsync())}");

        Task<CliRun> PlanAsync(DateTimeOffset to) => site.RunAsync("rewind", "photos", "--to", RewindTime.Format(to), "--dry-run");
    }
}
