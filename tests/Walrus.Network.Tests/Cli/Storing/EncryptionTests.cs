using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Walrus.Cli.Tests.Support;

namespace Walrus.Cli.Tests.Storing;

public sealed class EncryptionTests(LiveNetwork network) : IDisposable
{
    private const string KeyOption = "--encryption-key-file";
    private const int EndOfSecondChunk = 36 + 2 * (65_536 + 16);

    private readonly TemporaryFolder _folder = new();
    private readonly EncryptionKey _key = EncryptionKey.Generate();
    private readonly byte[] _content = RandomNumberGenerator.GetBytes(200_000);

    private string KeyFile => _folder.Write("key", _key.Export());

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_client_decrypts_what_the_command_stored_and_sees_no_file_name()
    {
        JsonElement blob = await StoreAsync(_content, KeyOption, KeyFile);
        using WalrusClient walrus = (await network.GetAsync()).CreateClient(new() { Encryption = _key });

        Assert.Equal(_content, await walrus.ReadAllBytesAsync(IdOf(blob)));
        Assert.Null((await walrus.GetPropertiesAsync(blob.GetProperty("id").GetString()!)).Name);
    }

    [Fact]
    public async Task The_command_decrypts_what_the_client_stored_with_a_key_in_any_format()
    {
        using WalrusClient walrus = (await network.GetAsync()).CreateClient(new() { Encryption = _key });
        string id = $"{(await walrus.StoreAsync(_content)).BlobId}";
        string hex = Convert.ToHexString(_key.Export()), base64 = Convert.ToBase64String(_key.Export());
        byte[][] files = [_key.Export(), Encoding.UTF8.GetBytes($"{hex}\n"), Encoding.Unicode.GetBytes($"\uFEFF{base64}\r\n")];

        foreach (byte[] file in files)
            Assert.Equal(_content, await ReadAsync([id, KeyOption, _folder.Write("key", file)]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_range_stops_at_the_end_of_the_content(bool isEncrypted)
    {
        string[] key = isEncrypted ? [KeyOption, KeyFile] : [];
        string id = IdOf(await StoreAsync(_content, key));

        Assert.Equal(_content[65_000..135_000], await ReadAsync([id, .. key, "--offset", "65000", "--length", "70000"]));
        Assert.Equal(_content[199_990..], await ReadAsync([id, .. key, "--offset", "199990", "--length", "1MiB"]));
        Assert.Empty(await ReadAsync([id, .. key, "--offset", "1MiB"]));
        (await network.RunAsync("read", id, "--length", "1", "--pay-up-to", "1")).AssertFails(2, "whole blob");
    }

    [Fact]
    public async Task A_wrong_key_a_changed_byte_and_a_truncated_blob_leave_no_file()
    {
        string id = IdOf(await StoreAsync(_content, KeyOption, KeyFile));
        byte[] stored = await ReadAsync([id]);
        string truncated = IdOf(await StoreAsync(stored[..EndOfSecondChunk]));
        stored[^100] ^= 1;

        await AssertFailsAsync("the key is wrong", id, KeyOption, _folder.Write("other", EncryptionKey.Generate().Export()));
        await AssertFailsAsync("Chunk 3 does not decrypt", IdOf(await StoreAsync(stored)), KeyOption, KeyFile);
        await AssertFailsAsync("truncated", truncated, KeyOption, KeyFile);
        await AssertFailsAsync("truncated", truncated, KeyOption, KeyFile, "--offset", "190000");
        await AssertFailsAsync("not encrypted", IdOf(await StoreAsync(_content)), KeyOption, KeyFile);
    }

    [Fact]
    public async Task Nothing_is_stored_without_a_valid_key_file_and_errors_do_not_show_the_key()
    {
        string file = _folder.Write("content", _content), hex = Convert.ToHexString(_key.Export());
        string password = _folder.Write("password", Encoding.UTF8.GetBytes(hex[..32]));

        foreach (string invalid in new[] { hex, "", password, file, _folder.Path })
        {
            CliRun run = await network.RunAsync("store", file, KeyOption, invalid);
            Assert.NotEqual(0, run.ExitCode);
            Assert.Contains(KeyOption, run.Error, StringComparison.Ordinal);
            Assert.DoesNotContain(hex[..32], run.Error, StringComparison.Ordinal);
        }
    }

    private static string IdOf(JsonElement blob) => blob.GetProperty("blobId").GetString()!;

    private async Task<JsonElement> StoreAsync(byte[] content, params string[] options)
    {
        CliRun run = await network.RunAsync(["store", _folder.Write("diagnosis.txt", content), "--json", .. options]);
        return run.Json()[0].GetProperty("blobStoreResult").GetProperty("newlyCreated").GetProperty("blobObject");
    }

    private async Task<byte[]> ReadAsync(string[] arguments)
    {
        CliRun run = await network.RunAsync(["read", .. arguments]);
        run.AssertDone();
        return run.Bytes;
    }

    private async Task AssertFailsAsync(string message, params string[] arguments)
    {
        (await network.RunAsync(["read", .. arguments, "--out", _folder.Of("out")])).AssertFails(1, message);
        Assert.Empty(Directory.GetFiles(_folder.Path, "out*"));
    }
}
