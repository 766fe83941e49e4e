using System.Buffers.Text;
using System.CommandLine;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Client.Http;
using Walrus.Client.Text;

namespace Walrus.Cli.Tokens;

/// <summary><c>walrus token</c>: uses a gateway's secret to create upload tokens, which let others store through that gateway.</summary>
internal sealed class TokenCommand
{
    private const string DefaultLife = "1h";
    private const string DefaultAlgorithm = "HS256";
    private const int MaxTokens = 10_000;
    private const int IdBytes = 16;

    private readonly Option<string> _secret = new("--secret")
    {
        Description = "File with the secret that the gateway has as --jwt-decode-secret; - for standard input.",
        HelpName = "FILE",
        Required = true,
    };
    private readonly Option<string> _algorithm = new("--algorithm")
    {
        Description = $"The gateway's --jwt-algorithm; {DefaultAlgorithm} if not given.",
        HelpName = "HS256|HS384|HS512",
    };
    private readonly Option<string> _life = new Option<string>(
        "--expires-in")
    { Description = $"How long the token is valid: 60s, 1h; {DefaultLife} if not given.", HelpName = "TIME" }
        .Accept(
            static text => Quantity.TryParseDuration(text, out TimeSpan time) && time >= TimeSpan.FromSeconds(1),
            "a duration of at least 1s, such as 60s or 1h");
    private readonly Option<string> _epochs =
        NumberOption.Create("--max-epochs", "N", "Longest lifetime of what is stored.", 1, uint.MaxValue);
    private readonly Option<string> _size = NumberOption.Create("--max-size", "BYTES", "Size of the largest file.", 0, long.MaxValue);
    private readonly Option<string> _receiver =
        new Option<string>("--send-object-to") { Description = "The account that must get the blob object.", HelpName = "ADDRESS" }
            .AcceptAddress();
    private readonly Option<string> _count =
        NumberOption.Create("--count", "N", "Number of tokens, as each is good for one file; 1 if not given.", 1, MaxTokens);

    private TokenCommand() => _algorithm.AcceptOnlyFromAmong(DefaultAlgorithm, "HS384", "HS512");

    public static Command Create(CommandConsole console)
    {
        TokenCommand token = new();
        Command command = new("token", "Creates an upload token for a gateway that requires one.")
        {
            token._secret, token._algorithm, token._life, token._epochs, token._size, token._receiver, token._count,
        };
        command.SetAction(parsed =>
        {
            byte[] secret = token.ReadSecret(parsed, console);
            string[] tokens = [.. Enumerable.Range(0, (int)parsed.Number(token._count, 1))
                .Select(_ => token.Sign(parsed, secret, console.Clock.GetUtcNow()))];
            console.Write(
                new Report(
                    output => output.WriteLine(string.Join(Environment.NewLine, tokens)),
                    new FieldReport().Add("tokens", tokens).WriteJson),
                parsed.WantsJson());
            return ExitCodes.Done;
        });
        return command;
    }

    /// <summary>Reads the secret in the same way as the gateway: as UTF-8 text, or as hexadecimal if it starts with <c>0x</c>.</summary>
    private byte[] ReadSecret(ParseResult parsed, CommandConsole console)
    {
        string text = UploadTokens.ReadSecret(_secret, parsed.GetValue(_secret)!, console).Trim();
        if (text.Length == 0)
            throw new CommandFailedException("There is no secret in the file.", "Expected the value of the gateway's --jwt-decode-secret.");
        if (!text.StartsWith("0x", StringComparison.OrdinalIgnoreCase))
            return Encoding.UTF8.GetBytes(text);
        return text.Length % 2 == 0 && text.Skip(2).All(char.IsAsciiHexDigit)
            ? Convert.FromHexString(text[2..])
            : throw new CommandFailedException(
                "The secret begins with 0x, but is not hexadecimal.", "Expected the value of the gateway's --jwt-decode-secret.");
    }

    private string Sign(ParseResult parsed, byte[] secret, DateTimeOffset now)
    {
        string algorithm = parsed.GetValue(_algorithm) ?? DefaultAlgorithm;
        string signed = $"{Part(json =>
        {
            json.WriteString("alg", algorithm);
            json.WriteString("typ", "JWT");
        })}.{Part(json => WriteClaims(json, parsed, now.ToUnixTimeSeconds()))}";
        HashAlgorithmName hash = new($"SHA{algorithm[2..]}");
        return $"{signed}.{Base64Url.EncodeToString(CryptographicOperations.HmacData(hash, secret, Encoding.ASCII.GetBytes(signed)))}";
    }

    private void WriteClaims(Utf8JsonWriter json, ParseResult parsed, long now)
    {
        _ = Quantity.TryParseDuration(parsed.GetValue(_life) ?? DefaultLife, out TimeSpan life);
        json.WriteString("jti", Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(IdBytes)));
        json.WriteNumber("iat", now);
        json.WriteNumber("exp", now + (long)life.TotalSeconds);
        if (parsed.GetValue(_epochs) is not null)
            json.WriteNumber("max_epochs", parsed.Number(_epochs, 0));
        if (parsed.GetValue(_size) is not null)
            json.WriteNumber("max_size", parsed.Number(_size, 0));
        if (parsed.GetValue(_receiver) is { } receiver)
            json.WriteString("send_object_to", receiver);
    }

    private static string Part(Action<Utf8JsonWriter> writeFields) => Base64Url.EncodeToString(WalrusJson.ToUtf8(json =>
    {
        json.WriteStartObject();
        writeFields(json);
        json.WriteEndObject();
    }));
}
