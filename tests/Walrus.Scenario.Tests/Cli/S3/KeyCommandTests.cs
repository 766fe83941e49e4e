using System.Text;
using System.Text.Json;
using Walrus.Client.S3;
using Walrus.Network.Support.Cli.Support;
using Walrus.Network.Support.S3;
using Walrus.S3;

namespace Walrus.Scenario.Tests.Cli.S3;

public sealed class KeyCommandTests(Networks networks) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task A_key_takes_its_secret_and_policy_from_files_that_were_written_on_Windows(string encoding)
    {
        TestBucket root = await networks.CreateBucketAsync();
        string stores = Keys.Statement("Allow", "PutObject", $"arn:aws:s3:::{root.Name}/été/*");
        string policy = Keys.Policy($"\r\n{stores}", """{"Effect": "Allow", "Action": "admin:*"}""");
        await File.WriteAllTextAsync(In("policy"), $"{policy}\r\n", Encoding.GetEncoding(encoding));
        await File.WriteAllTextAsync(In("secret"), "chosen secret\r\n", Encoding.GetEncoding(encoding));

        CliRun run = await RunAsync(
            root, "create", "--name", "gallery", "--access-key", root.Name, "--secret-key-file", In("secret"), "--policy", In("policy"),
            "--bucket", root.Name, "--bucket", "later", "--expires", "2099-01-31T12:00:00+02:00");

        Assert.True(run.ExitCode == 0, $"{run}");
        Assert.DoesNotContain("chosen secret", run.Out, StringComparison.Ordinal);
        Assert.StartsWith("warning: Statement 2 grants nothing with admin:*", run.Error, StringComparison.Ordinal);
        TestBucket application = root with { Key = new S3Credentials(root.Name, "chosen secret") };
        await application.PutAsync("été/key", [1]);
        (await application.SendAsync("PUT key", [1])).Is("403 AccessDenied");
        Assert.Matches(
            $"{root.Name} +admin +reads and writes {root.Name}, later, within its policy .* gallery +2099-01-31 10:00 UTC",
            (await RunAsync(root, "list")).Out);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_key_keeps_its_secret_and_its_limits_when_its_policy_and_end_change(Database database)
    {
        TestBucket root = await networks.CreateBucketAsync(database);
        TestBucket application = await root.WithNewKeyAsync($"bucket={root.Name}");
        string id = application.Key!.AccessKey;
        await File.WriteAllTextAsync(In("policy"), Keys.Policy(Keys.Statement("Allow", "GetObject", "*")));
        Assert.Null((await FindAsync()).LastUsed);
        await application.PutAsync("key", [1]);

        Assert.Equal(0, (await RunAsync(root, "set", id, "--policy", In("policy"), "--expires", "2099-01-31", "--name", "job")).ExitCode);
        (await application.SendAsync("PUT key", [2])).Is("403 AccessDenied");
        await application.AssertHoldsAsync("key", [1]);
        Assert.True(await FindAsync() is { Name: "job", Expires.Year: 2099, LastUsed: not null } changed && changed.Bucket == root.Name);

        Assert.Equal(0, (await RunAsync(root, "set", id, "--policy", "none", "--expires", "never")).ExitCode);
        await application.PutAsync("key", [2]);
        Assert.True(await FindAsync() is { Name: "job", Expires: null, Policy: null });
        Assert.Contains("does not exist", (await RunAsync(root, "set", "unknown", "--name", "x")).Error, StringComparison.Ordinal);
        Assert.Contains("configuration", (await RunAsync(root, "set", root.Key!.AccessKey, "--name", "x")).Error, StringComparison.Ordinal);
        Assert.Equal(2, (await RunAsync(root, "set", id)).ExitCode);

        async Task<S3KeyBody> FindAsync() =>
            (await root.GetAsync("/_walrus/keys")).Json(S3Json.Default.S3KeyBodyArray).Single(key => key.AccessKey == id);
    }

    [Fact]
    public async Task A_key_for_a_bucket_that_does_not_exist_gets_a_warning()
    {
        CliRun run = await RunAsync(await networks.CreateBucketAsync(), "create", "--bucket", "misspelled");

        Assert.StartsWith("warning: The bucket 'misspelled' does not exist", run.Error, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Networks.Both), MemberType = typeof(Networks))]
    public async Task A_bucket_is_not_listed_as_private_while_it_has_a_public_object(Database database)
    {
        TestBucket root = await networks.CreateBucketAsync(database);
        await root.PutAsync("tagged", [1], "x-amz-tagging: Grantee=AllUsers");
        Assert.Matches($"{root.Name} +admin +private", await root.Network.RunS3Async("bucket", "list"));

        await root.PutAsync("key", [1], "x-amz-acl: public-read");
        Assert.Matches($"{root.Name} +admin +private", await root.Network.RunS3Async("bucket", "list"));
        await root.AllowPublicAclsAsync();
        Assert.Matches($"{root.Name} +admin +partly public", await root.Network.RunS3Async("bucket", "list"));

        await root.DeleteAsync("key");
        Assert.Matches($"{root.Name} +admin +private", await root.Network.RunS3Async("bucket", "list"));
    }

    [Fact]
    public async Task An_end_can_be_a_duration()
    {
        CliRun run = await RunAsync(await networks.CreateBucketAsync(), "create", "--expires", "90d", "--json");

        S3KeyBody key = JsonSerializer.Deserialize(run.Out, S3Json.Default.S3KeyBody)!;
        Assert.Equal(90, (key.Expires!.Value - key.Created!.Value).TotalDays, tolerance: 0.01);
        Assert.NotNull(key.SecretKey);
    }

    [Theory]
    [InlineData("--policy FILE", 1, "The policy is not valid JSON")]
    [InlineData("--policy missing.json", 1, "The file of --policy does not exist")]
    [InlineData("--secret-key-file hidden-secret", 1, "The file of --secret-key-file does not exist")]
    [InlineData("--secret-key-file FILE", 1, "8 to 1024 characters")]
    [InlineData("--bucket --read-only", 1, "Invalid bucket name")]
    [InlineData("--bucket", 2, "--bucket")]
    [InlineData("--name --read-only", 2, "--name")]
    [InlineData("--expires 01/02/2099", 2, "--expires")]
    [InlineData("--expires 3M", 2, "3mo (months) or 3m (minutes)")]
    [InlineData("--expires 2020-01-31", 1, "which has passed")]
    public async Task Bad_input_creates_no_key_and_names_the_cause(string options, int exitCode, string cause)
    {
        await File.WriteAllTextAsync(In("file"), "hidden");
        string[] arguments = [.. options.Split(' ').Select(word => word == "FILE" ? In("file") : word)];

        CliRun run = await RunAsync(await networks.CreateBucketAsync(), ["create", .. arguments]);

        Assert.Equal((exitCode, ""), (run.ExitCode, run.Out));
        Assert.Contains(cause, run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", run.Error, StringComparison.Ordinal);
    }

    private string In(string name) => Path.Combine(_folder.Path, name);

    private async Task<CliRun> RunAsync(TestBucket root, params string[] arguments)
    {
        await root.Network.WriteS3EnvironmentAsync(_folder.Path);
        return await S3Run.OfAsync(["key", arguments[0], "--data", _folder.Path, .. arguments[1..]]);
    }
}
