using System.Text.Json;
using Walrus.Network.Support.Cli.Support;

namespace Walrus.Network.Tests.Cli.Scripting;

public sealed class JsonCommandTests(LiveNetwork network) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_JSON_command_behaves_like_the_equivalent_command_line()
    {
        string file = _folder.Write("-odd name", [5, 6]);
        string wallet = await network.CreateWalletAsync();
        string store = JsonText(writer =>
        {
            writer.WriteString("wallet", wallet);
            writer.WriteStartObject("command");
            writer.WriteStartObject("store");
            writer.WriteStartArray("files");
            writer.WriteStringValue(file);
            writer.WriteEndArray();
            writer.WriteNumber("epochs", 2);
            writer.WriteBoolean("permanent", true);
            writer.WriteBoolean("force", false);
            writer.WriteEndObject();
            writer.WriteEndObject();
        });
        JsonElement created = (await network.RunAsync("json", store)).Json()[0].GetProperty("blobStoreResult").GetProperty("newlyCreated");
        Assert.False(created.GetProperty("blobObject").GetProperty("deletable").GetBoolean());
        Assert.Equal(2, created.GetProperty("resourceOperation").GetProperty("registerFromScratch").GetProperty("epochsAhead").GetInt32());
    }

    [Theory]
    [InlineData("""{"command":{"info":{"section":"epoch"}}}""")]
    [InlineData("""{"command":{"info":{"command":"epoch"}}}""")]
    [InlineData("""{"command":{"info":{"command":{"epoch":null}}}}""")]
    public async Task An_info_section_can_be_given_as_a_subcommand(string text) =>
        Assert.True((await network.RunAsync("json", text)).Json().TryGetProperty("currentEpoch", out _));

    [Fact]
    public void The_command_may_come_from_standard_input()
    {
        CliRun run = CliRun.OfInput("""{"command":{"convertBlobId":{"decimal":"5"}}}""", "json");
        Assert.Equal(CliRun.Of("convert-blob-id", "5", "--json").Out, run.Out);
    }

    [Theory]
    [InlineData("store it", "is an invalid start of a value")]
    [InlineData("{}", "expected an object with a 'command'")]
    [InlineData("""{"command":{"fly":{}}}""", "there is no command 'fly'")]
    [InlineData("""{"command":{"blobId":{"file":"a","speed":3}}}""", "'blob-id' has no field 'speed'")]
    public void An_invalid_JSON_command_produces_a_helpful_error(string text, string reason) =>
        CliRun.Of("json", text).AssertFails(1, "This is not a command in JSON", reason, "For example: walrus json");

    private static string JsonText(Action<Utf8JsonWriter> writeFields)
    {
        using MemoryStream buffer = new();
        using (Utf8JsonWriter json = new(buffer))
        {
            json.WriteStartObject();
            writeFields(json);
            json.WriteEndObject();
        }

        return System.Text.Encoding.UTF8.GetString(buffer.ToArray());
    }
}
