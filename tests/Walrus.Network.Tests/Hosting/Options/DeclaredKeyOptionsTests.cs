using System.Text;
using Microsoft.Extensions.Configuration;
using Walrus.Client.S3;
using Walrus.Hosting.Options;
using Walrus.Network.Support.S3;

namespace Walrus.Network.Tests.Hosting.Options;

public sealed class DeclaredKeyOptionsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("app:Buckets=photos, backups")]
    [InlineData("app:Buckets:0=photos", "app:buckets:1=backups")]
    public void Buckets_are_a_list_or_an_array(params string[] buckets)
    {
        S3KeyOrder key = Assert.Single(Read([.. buckets, "app:READONLY=True"]));

        Assert.Equal(["photos", "backups"], key.Buckets!);
        Assert.Equal(new S3KeyOrder("app", "app-id", "hidden-secret", ReadOnly: true), key with { Buckets = null });
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void A_policy_file_may_have_a_byte_order_mark_and_Windows_line_ends(string encoding)
    {
        string file = Path.Combine(_folder.Path, "policy.json");
        string policy = $"{Keys.Policy($"\r\n{Keys.Statement("Allow", "*", "arn:aws:s3:::photos/été/*")}\r\n")}\r\n";
        File.WriteAllText(file, policy, Encoding.GetEncoding(encoding));

        Assert.Equal(policy, Assert.Single(Read($"app:PolicyFile={file}")).Policy);
    }

    [Fact]
    public void A_policy_file_whose_encoding_could_only_be_guessed_is_refused()
    {
        string policy = Keys.Policy(Keys.Statement("Deny", "*", "arn:aws:s3:::photos/été/*"));
        Assert.All(SavedText.WithoutMark(policy), saved => Assert.Contains(
            "Save it as UTF-8.", Assert.Throws<OptionException>(() => Read($"app:PolicyFile={_folder.Write("policy", saved)}")).Message,
            StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("app", "Buckets is empty", "app:Buckets=")]
    [InlineData("app", "list of buckets", "app:Buckets=,")]
    [InlineData("app", "PolicyFile is empty", "app:PolicyFile= ")]
    [InlineData("app", "ReadOnly is empty", "app:ReadOnly=")]
    [InlineData("app", "true or false", "app:ReadOnly=yes")]
    [InlineData("app", "no property Bucket.", "app:Bucket=photos")]
    [InlineData("app", "Invalid bucket name 'Photos'", "app:Buckets=Photos")]
    [InlineData("app", "8 to 1024 characters", "app:SecretKey=hidden")]
    [InlineData("app", "one line", "app:SecretKey=hidden-secret\n")]
    [InlineData("app", "PolicyFile cannot be read", "app:PolicyFile=FOLDER/missing.json")]
    [InlineData("app", "PolicyFile cannot be read", "app:PolicyFile=FOLDER")]
    [InlineData("app", "unknown action 's3:Read'", "app:PolicyFile=FOLDER/invalid.json")]
    [InlineData("web", "needs both AccessKey and SecretKey", "web:AccessKey=web-id")]
    [InlineData("web", "needs both AccessKey and SecretKey", "web=id:hidden")]
    [InlineData("web", "'app' has the same AccessKey", "web:AccessKey=app-id", "web:SecretKey=hidden-as-well")]
    public void An_invalid_key_stops_the_start_with_its_name_and_the_cause(string name, string cause, params string[] settings)
    {
        File.WriteAllText(Path.Combine(_folder.Path, "invalid.json"), Keys.Policy(Keys.Statement("Allow", "Read", "*")));

        string message = Assert.Throws<OptionException>(() => Read(settings)).Message;

        Assert.StartsWith($"Walrus__S3Keys__{name}: ", message, StringComparison.Ordinal);
        Assert.Contains(cause, message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", message, StringComparison.Ordinal);
    }

    private IReadOnlyList<S3KeyOrder> Read(params string[] settings)
    {
        IConfigurationRoot configuration = new ConfigurationBuilder().AddInMemoryCollection().Build();
        foreach (string setting in (string[])["app:AccessKey=app-id", "app:SecretKey=hidden-secret", .. settings])
        {
            string[] parts = setting.Split('=', 2);
            configuration[$"Walrus:S3Keys:{parts[0]}"] = parts[1].Replace("FOLDER", _folder.Path, StringComparison.Ordinal);
        }

        return ServerOptions.From(configuration).S3Settings.Keys;
    }
}
