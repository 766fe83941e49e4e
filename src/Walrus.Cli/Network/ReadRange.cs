using System.CommandLine;
using Walrus.Cli.Options;
using Walrus.Client.Text;

namespace Walrus.Cli.Network;

/// <summary>The options that select a part of a blob. A range that reaches beyond the end stops there.</summary>
internal sealed class ReadRange
{
    private const int CopyBytes = 1 << 20;

    private readonly Option<string> _offset = Create("--offset", "Skip this many bytes.");
    private readonly Option<string> _length = Create("--length", "Read at most this many bytes.");

    /// <summary>Adds the options, and rejects them in combination with options that apply only to a whole blob.</summary>
    public void AddTo(Command command, params Option[] wholeBlobOptions)
    {
        command.Options.Add(_offset);
        command.Options.Add(_length);
        command.Validators.Add(result =>
        {
            Option? conflict = Array.Find(wholeBlobOptions, option => result.GetResult(option) is not null);
            if (conflict is not null && (result.GetResult(_offset) ?? result.GetResult(_length)) is { } range)
                result.AddError($"Use only one of {range.Option.Name} and {conflict.Name}, which applies to a whole blob.");
        });
    }

    public bool IsGiven(ParseResult parsed) => (SizeOf(parsed, _offset) ?? SizeOf(parsed, _length)) is not null;

    /// <summary>Copies the range, or everything if none is given, from a seekable stream. Returns the number of bytes.</summary>
    public async Task<long> CopyAsync(ParseResult parsed, Stream content, Stream destination, CancellationToken cancellationToken)
    {
        long offset = Math.Min(SizeOf(parsed, _offset) ?? 0, content.Length);
        long length = Math.Min(SizeOf(parsed, _length) ?? long.MaxValue, content.Length - offset);
        byte[] buffer = new byte[CopyBytes];
        content.Position = offset;
        for (long left = length; ;)
        {
            // This also reads at the end of the stream, where decryption detects a truncated blob.
            int count = await content.ReadAsync(buffer.AsMemory(0, (int)Math.Min(left, CopyBytes)), cancellationToken);
            if (count == 0)
                return length;
            await destination.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
            left -= count;
        }
    }

    private static Option<string> Create(string name, string description) =>
        new Option<string>(name) { Description = description, HelpName = "SIZE" }
            .Accept(static text => Quantity.TryParseSize(text, out long bytes) && bytes >= 0, "a size such as 4096 or 10MiB");

    private static long? SizeOf(ParseResult parsed, Option<string> option) =>
        parsed.GetValue(option) is { } text && Quantity.TryParseSize(text, out long bytes) ? bytes : null;
}
