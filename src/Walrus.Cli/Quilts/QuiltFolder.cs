using Walrus.Cli.Slivers;
using Walrus.Core.Quilts;

namespace Walrus.Cli.Quilts;

/// <summary>Writes files of a quilt under their identifiers, which are untrusted input.</summary>
internal static class QuiltFolder
{
    private const int PieceBytes = 1 << 20;

    /// <summary>Writes all files, or none if one has a name that leads out of the folder.</summary>
    /// <exception cref="CommandFailedException">One has.</exception>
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
        return path is not null && path.StartsWith(root + Path.DirectorySeparatorChar, StringComparison.Ordinal) && !Path.EndsInDirectorySeparator(path)
            ? path
            : throw new CommandFailedException($"The file '{identifier}' cannot be written below '{folder}'.", $"Nothing was written. Read it alone, without --out: --identifiers '{identifier}'");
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
