using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.Win32.SafeHandles;
using Walrus.Cli;
using Walrus.Cli.Output;
using Walrus.Network.Support.Cli.Support;
using Walrus.Support.Vectors;

namespace Walrus.Network.Tests.Cli.Storing;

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

    [Fact]
    public async Task The_command_and_the_client_accept_the_usual_forms_of_a_key_file()
    {
        KeyFiles files = VectorFile.Load<Vectors>("encryption.json").KeyFiles;
        byte[] key = Convert.FromHexString(files.Key);
        string id = IdOf(await StoreAsync([1, 2, 3], KeyOption, _folder.Write("key", key)));

        foreach (string text in files.Valid)
        {
            Assert.Equal([1, 2, 3], await ReadAsync([id, KeyOption, _folder.Write("key", Encoding.UTF8.GetBytes(text))]));
            byte[][] saved = [.. SavedText.InEveryEncoding(text), .. SavedText.WithoutMark(text)];
            Assert.All(saved, content => Assert.Equal(key, new EncryptionKey(content).Export()));
        }

        Assert.All(files.Invalid, static text => Assert.Throws<ArgumentException>(() => new EncryptionKey(Encoding.UTF8.GetBytes(text))));
    }

    [Fact]
    public async Task Reading_without_the_key_returns_the_ciphertext_and_names_the_option()
    {
        string id = IdOf(await StoreAsync(_content, KeyOption, KeyFile));
        byte[] stored = await (await network.GetAsync()).Walrus.ReadAllBytesAsync(id);

        CliRun whole = await network.RunAsync("read", id), start = await network.RunAsync("read", id, "--length", "100");

        Assert.Equal(stored, whole.Bytes);
        Assert.Equal(stored[..100], start.Bytes);
        Assert.All([whole, start], static run => Assert.Matches($"^Warning: this blob looks encrypted.*{KeyOption}", run.Error));
    }

    [Theory, LinuxOnly]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Content_from_a_pipe_never_reaches_the_disk_in_the_clear(bool usesCommand)
    {
        using WalrusClient walrus = (await network.GetAsync()).CreateClient(new() { Encryption = _key });
        byte[] content = [.. _content, .. _content];
        using WatchedPipe pipe = new(content);

        string id = usesCommand ? await StoreFromPipeAsync(pipe) : $"{(await walrus.StoreAsync(pipe)).BlobId}";

        Assert.Equal(content, await walrus.ReadAllBytesAsync(id));
        Assert.NotEmpty(pipe.TemporaryFiles);
        Assert.All(pipe.TemporaryFiles, file => Assert.Equal(-1, file.AsSpan().IndexOf(content.AsSpan(0, 32))));
    }

    [Fact, Scenario, LinuxOnly]
    public async Task An_unusable_temporary_folder_is_named_with_its_variable()
    {
        Dictionary<string, string> environment = new() { ["TMPDIR"] = _folder.Of("missing") };

        // The kernel reports no length for /proc/version, so the command must first copy it to a temporary file.
        CommandRun run = await CommandRun.OfAsync(environment, "blob-id", "/proc/version", "--n-shards", "10");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("Set TMPDIR to a writable folder", run.Error, StringComparison.Ordinal);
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
        byte[] stored = await (await network.GetAsync()).Walrus.ReadAllBytesAsync(id);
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

    private async Task<string> StoreFromPipeAsync(Stream pipe)
    {
        using HttpMessageHandler gateway = await network.CreateHandlerAsync();
        using StringWriter output = new(), error = new();
        using CommandConsole console =
            new(output, error, errorIsTerminal: false, TimeProvider.System) { Network = gateway, OpenInput = () => pipe };
        Assert.Equal(0, await Task.Run(() => CommandLine.Run(["store", "-", KeyOption, KeyFile, "--json"], console)));
        return IdOf(JsonElement.Parse($"{output}")[0].GetProperty("blobStoreResult").GetProperty("newlyCreated").GetProperty("blobObject"));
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

    private sealed record Vectors(KeyFiles KeyFiles);

    private sealed record KeyFiles(string Key, string[] Valid, string[] Invalid);

    /// <summary>
    /// A stream that cannot seek, like a pipe. When a reader reaches the end, the stream records the first bytes of this process's open
    /// temporary files.
    /// </summary>
    private sealed class WatchedPipe(byte[] content) : MemoryStream(content)
    {
        public List<byte[]> TemporaryFiles { get; } = [];

        public override bool CanSeek => false;

        public override int Read(byte[] buffer, int offset, int count)
        {
            int read = base.Read(buffer, offset, count);
            if (read == 0)
                Array.ForEach(Directory.GetFiles("/proc/self/fd"), Record);
            return read;
        }

        private void Record(string descriptor)
        {
            try
            {
                if (new FileInfo(descriptor).LinkTarget?.Contains("walrus-scratch-", StringComparison.Ordinal) is not true)
                    return;

                // The file is locked and cannot be opened again, so read it through the existing descriptor.
                using SafeFileHandle file = new(int.Parse(Path.GetFileName(descriptor), CultureInfo.InvariantCulture), ownsHandle: false);
                byte[] start = new byte[4096];
                TemporaryFiles.Add(start[..RandomAccess.Read(file, start, fileOffset: 0)]);
            }
            catch (Exception ex) when (ex is IOException or UnauthorizedAccessException or NotSupportedException)
            {
                // The descriptor belonged to another test, which has closed it in the meantime.
            }
        }
    }
}
