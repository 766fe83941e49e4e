using System.CommandLine;
using Walrus.Hosting.Options;

namespace Walrus.Network.Tests.Hosting.Options;

public sealed class ServerCommandTests
{
    [Theory]
    [InlineData("@hunter2hunter2")]
    [InlineData("--hunter2hunter2")]
    public async Task A_secret_can_start_with_an_at_sign_or_dashes(string secret)
    {
        string? given = null;
        await new ServerCommand().RunAsync(["--s3-secret-key", secret], values =>
        {
            given = values["Walrus:S3SecretKey"];
            return Task.FromResult(0);
        });
        Assert.Equal(secret, given);
    }

    [Theory]
    [InlineData("--s3-secret-kye=hunter2", "Unrecognized command or argument '--s3-secret-kye'.")]
    [InlineData("--s3-secret-kye hunter2", "Unrecognized command or argument '--s3-secret-kye'.")]
    [InlineData("--s3-secret-key my hunter2", "Argument 3 belongs to no option.")]
    [InlineData("--s3-access-key --s3-secret-key hunter2", "--s3-access-key needs a value.")]
    [InlineData("--nodes --s3-secret-key=hunter2", "Required argument missing for option: '--nodes'.")]
    [InlineData("Walrus__S3SecretKey=hunter2", "Unrecognized command or argument 'Walrus__S3SecretKey'.")]
    [InlineData("--s3-secret-key hunter2 --s3-secret-key hunter2", "Option '--s3-secret-key' expects a single argument")]
    public void Parse_errors_do_not_reveal_secrets(string line, string expected)
    {
        RootCommand root = [];
        _ = new ServerArguments(root, static _ => true);
        string[] arguments = line.Split(' ');

        string error = ServerArguments.DescribeError(root.Parse(arguments, ServerArguments.Parsing), arguments);
        Assert.StartsWith(expected, error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error, StringComparison.Ordinal);
    }
}
