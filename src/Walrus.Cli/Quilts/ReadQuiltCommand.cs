using System.CommandLine;
using System.Text.Json;
using Walrus.Cli.Network;
using Walrus.Cli.Options;
using Walrus.Cli.Output;
using Walrus.Cli.Slivers;
using Walrus.Client.Ledger;
using Walrus.Client.Quilts;
using Walrus.Client.Text;
using Walrus.Core.Identifiers;
using Walrus.Core.Quilts;
using Walrus.Ledger.Accounts;

namespace Walrus.Cli.Quilts;

/// <summary><c>walrus read-quilt</c>: writes files from quilts to a folder or to standard output.</summary>
internal static class ReadQuiltCommand
{
    public static Command Create(CommandConsole console)
    {
        QuiltSelection selection = new();
        ReadPayment payment = new();
        Option<string> folder = new Option<string>("--out")
        {
            Description = "Write the files into this folder; one after another to standard output if not given.",
            HelpName = "DIR",
        }.AcceptOutputPath();
        Command command = new("read-quilt", "Reads files of a quilt.") { folder };
        selection.AddTo(command);
        payment.AddTo(command);
        return command.Asks(console, async (gateway, parsed, cancellationToken) =>
        {
            LedgerInfo network = await gateway.Ledger.GetInfoAsync(cancellationToken);
            using Ed25519Account account = payment.LoadAccount(parsed);
            List<QuiltPatchData> files = [];
            List<QuiltCopy> copies = [];
            try
            {
                foreach (BlobId quilt in selection.QuiltsOf(parsed))
                {
                    QuiltCopy copy =
                        await QuiltCopy.FetchAsync(quilt, payment.Open(parsed, gateway, account, console), network, cancellationToken);
                    copies.Add(copy);
                    files.AddRange(selection.FilesOf(parsed, quilt, copy.Index).Select(copy.Read));
                }
            }
            finally
            {
                copies.ForEach(static copy => copy.Dispose());
            }

            string? target = parsed.GetValue(folder);
            if (target is not null)
                QuiltFolder.Write(target, files);
            return new Report(output => WriteText(output, console, target, files), json => WriteJson(json, target, files));
        });
    }

    private static void WriteText(TextWriter output, CommandConsole console, string? folder, List<QuiltPatchData> files)
    {
        foreach (QuiltPatchData file in files)
        {
            if (folder is null)
                console.Bytes.Write(file.ToArray());
            else
                output.WriteLine(Path.Combine(folder, file.Identifier).Visible());
        }

        console.Bytes.Flush();
    }

    private static void WriteJson(Utf8JsonWriter json, string? folder, List<QuiltPatchData> files)
    {
        json.WriteStartObject();
        if (folder is not null)
            json.WriteString("out", folder);
        json.WriteStartArray("retrievedBlobs");
        foreach (QuiltPatchData file in files)
        {
            json.WriteStartObject();
            if (folder is null)
                json.WriteBase64String("blob", file.ToArray());
            json.WriteString("identifier", file.Identifier);
            QuiltJson.WriteTags(json, file.Tags);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }
}

/// <summary>Writes files of a quilt under their identifiers, which are untrusted input.</summary>
internal static class QuiltFolder
{
    private const int PieceBytes = 1 << 20;

    /// <summary>Writes all the files, or none of them if any identifier points outside the folder.</summary>
    /// <exception cref="CommandFailedException">An identifier points outside the folder.</exception>
    public static void Write(string folder, IReadOnlyList<QuiltPatchData> files)
    {
        string[] paths = [.. files.Select(file => PathOf(folder, file.Identifier))];
        foreach ((string path, QuiltPatchData file) in paths.Zip(files))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            using OutputFile output = new(path);
            Copy(file, output.Stream);
            output.Finish();
        }
    }

    private static string PathOf(string folder, string identifier)
    {
        string root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));
        string? path = identifier.Contains('\0') ? null : Path.GetFullPath(Path.Combine(root, identifier));
        return path is not null && path.StartsWith(root + Path.DirectorySeparatorChar, StringComparison.Ordinal)
            && !Path.EndsInDirectorySeparator(path)
            ? path
            : throw new CommandFailedException(
                $"The file '{identifier}' cannot be written below '{folder}'.",
                $"Nothing was written. Read it alone, without --out: --identifiers '{identifier}'");
    }

    private static void Copy(QuiltPatchData file, Stream output)
    {
        byte[] piece = new byte[(int)Math.Min(PieceBytes, file.Contents.Length)];
        for (long offset = 0; offset < file.Contents.Length; offset += piece.Length)
        {
            Span<byte> part = piece.AsSpan(0, (int)Math.Min(piece.Length, file.Contents.Length - offset));
            file.Contents.Read(offset, part);
            output.Write(part);
        }
    }
}
