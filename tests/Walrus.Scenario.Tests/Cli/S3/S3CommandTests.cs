using System.Net;
using System.Net.Sockets;
using System.Text;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Scenario.Tests.Cli.S3;

public sealed class S3CommandTests : IDisposable
{
    private const string Secret = "it's $(echo a) `echo b` \"c\" \\ = \u2019;";

    private readonly TemporaryFolder _data = new();
    private readonly Socket _server = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public S3CommandTests()
    {
        _server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        File.WriteAllText(
            _data.Of("s3.env"),
            $"AWS_ENDPOINT_URL={Url}\nAWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY={Secret}\nAWS_REGION=north\nEXTRA=1\n");
    }

    private string Url => $"http://{_server.LocalEndPoint}";

    public void Dispose()
    {
        _server.Dispose();
        _data.Dispose();
    }

    [Fact]
    [Needs(Tool.Shell)]
    public async Task Env_exports_only_known_variables_and_quotes_their_values()
    {
        CliRun run = await S3Run.InShellAsync(
            _data.Path, """AWS_SESSION_TOKEN=old; eval "$(walrus s3 env --data .)"; printenv AWS_SECRET_ACCESS_KEY; echo "$AWS_DEFAULT_REGION$EXTRA$AWS_SESSION_TOKEN" """);
        Assert.Equal(new CliRun(0, $"{Secret}\nnorth\n", ""), run);
    }

    [Fact]
    public void Env_quotes_values_correctly_for_PowerShell_and_JSON()
    {
        Assert.Contains(
            """$env:AWS_SECRET_ACCESS_KEY = 'it''s $(echo a) `echo b` "c" \ = ' + [char]0x2019 + ';'""",
            CliRun.Of("s3", "env", "--data", _data.Path, "--shell", "powershell").Out.Split('\n'));
        Assert.Equal(
            Secret, CliRun.Of("s3", "env", "--data", _data.Path, "--json").Json().GetProperty("AWS_SECRET_ACCESS_KEY").GetString());
    }

    [Fact]
    [Needs(Tool.Shell)]
    public async Task Environment_variables_do_not_select_the_server() =>
        (await S3Run.InShellAsync(
            _data.Path, $"export AWS_ENDPOINT_URL={Url} WALRUS_URL={Url} AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b; walrus s3 status"))
            .AssertFails(1, "There is no file 'data/s3.env'", "--endpoint-url");

    [Fact]
    [Needs(Tool.Shell)]
    public async Task The_variable_of_the_server_names_its_data_folder() => Assert.Equal(
        Secret,
        (await S3Run.InShellAsync(_data.Path, $"Walrus__Data='{_data.Path}' walrus s3 env --json"))
            .Json().GetProperty("AWS_SECRET_ACCESS_KEY").GetString());

    [Theory]
    [InlineData("AWS_ENDPOINT_URL=nonsense", "an invalid AWS_ENDPOINT_URL")]
    [InlineData("AWS_SECRET_ACCESS_KEY=", "no AWS_SECRET_ACCESS_KEY")]
    [InlineData("AWS_REGION=a\rb", "a control character in AWS_REGION")]
    public void An_invalid_env_file_is_named_in_the_error(string line, string fault)
    {
        File.AppendAllText(_data.Of("s3.env"), line);
        CliRun.Of("s3", "env", "--data", _data.Path).AssertFails(1, $"s3.env' has {fault}");
    }

    [Theory]
    [InlineData("s3 key", "create, set, list, delete")]
    [InlineData("s3 key create --user --read-only", "--user")]
    [InlineData("s3 env --shell cmd", "sh or powershell")]
    [InlineData("s3 status --data a --url http://a", "only one of")]
    [InlineData("s3 status --endpoint-url http://a/bucket", "only a host and a port")]
    public void Usage_errors_are_explained(string arguments, string words) => CliRun.Of(arguments.Split(' ')).AssertFails(2, words);

    [Theory]
    [InlineData("status", "--data")]
    [InlineData("restore", "--data")]
    [InlineData("env", "--url")]
    public async Task A_refused_reset_or_timed_out_connection_is_reported_with_the_URL(string command, string option)
    {
        string[] arguments = [command, option, option == "--url" ? Url : _data.Path];
        (await S3Run.OfAsync(arguments)).AssertFails(1, $"{Url} failed", "refused");
        _server.Listen();
        (await AnswerAsync(S3Run.OfAsync(arguments), "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n{", resets: true))
            .AssertFails(1, $"{Url} failed");
        (await S3Run.OfAsync(new FastTimers(), arguments)).AssertFails(1, $"{Url} did not respond within 30 s");
    }

    [Theory]
    [InlineData("status", 200, "{}", "missing fields")]
    [InlineData("key list", 200, "<html>", "unexpected content")]
    [InlineData("bucket create photos", 200, "<html>", "unexpected content")]
    [InlineData("status", 307, "", "HTTP 307")]
    [InlineData("status", 403, "<Error><Code>AccessDenied</Code><Message>Not\nyou.</Message></Error>", @"AccessDenied: Not\nyou.")]
    public async Task An_unexpected_response_fails_the_command(string command, int status, string body, string words)
    {
        _server.Listen();
        string answer = $"HTTP/1.1 {status} Status\r\nLocation: {Url}/other\r\nContent-Length: {body.Length}\r\n\r\n{body}";
        (await AnswerAsync(S3Run.OfAsync([.. command.Split(' '), "--data", _data.Path]), answer, resets: false)).AssertFails(1, words);
    }

    private async Task<CliRun> AnswerAsync(Task<CliRun> run, string answer, bool resets)
    {
        using Socket connection = await _server.AcceptAsync().WaitAsync(TimeSpan.FromMinutes(1));
        await connection.ReceiveAsync(new byte[4096]);
        await connection.SendAsync(Encoding.ASCII.GetBytes(answer));
        if (resets)
            connection.Close(timeout: 0);
        return await run;
    }

    private sealed class FastTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime > TimeSpan.Zero ? dueTime / 300 : dueTime, period);
    }
}
