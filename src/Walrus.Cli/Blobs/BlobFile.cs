using System.Security.Cryptography;
using Walrus.Cli.Output;
using Walrus.Client.Buffers;
using Walrus.Core.Encoding;
using Walrus.Sdk;

namespace Walrus.Cli.Blobs;

/// <summary>A file that contains a blob, opened for random access.</summary>
internal sealed class BlobFile : IDisposable
{
    private const string StandardInput = "-";
    private const int CopyBytes = 1 << 20;

    private readonly IDisposable _file;

    private BlobFile(FileStream file) => (_file, Source) = (file, new FileBlobSource(file.SafeFileHandle));

    private BlobFile(EncryptedSpool spool) => (_file, Source) = (spool, spool);

    /// <summary>The file's contents.</summary>
    public IBlobSource Source { get; }

    /// <summary>
    /// Opens a file, or standard input for the name <c>-</c>. Input that cannot seek is copied to a temporary file first. That
    /// file is encrypted if the input is secret.
    /// </summary>
    /// <exception cref="CommandFailedException">There is no such file.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static BlobFile Open(string path, CommandConsole console, bool isSecret = false)
    {
        if (path == StandardInput)
        {
            using Stream input = console.OpenInput();
            return isSecret ? SpoolEncrypted(input) : Spool(input);
        }

        if (Directory.Exists(path))
            throw new CommandFailedException(
                $"'{path}' is a folder.",
                "Choose a file. To store a folder with its paths, use `walrus publish`. For one blob, use `walrus store-quilt --paths`.");
        FileStream file = OpenExisting(path);
        if (file.CanSeek && HasLength(file))
            return new BlobFile(file);
        using (file)
            return isSecret ? SpoolEncrypted(file) : Spool(file);
    }

    /// <summary>Encrypts the contents into a temporary file, with a new salt.</summary>
    public BlobFile Encrypt(EncryptionKey key, CancellationToken cancellationToken)
    {
        FileStream encrypted = TemporaryFile.Create();
        try
        {
            key.Encrypt(Source, idempotencyKey: RandomNumberGenerator.GetHexString(32), encrypted, cancellationToken);
            return new BlobFile(encrypted);
        }
        catch
        {
            encrypted.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    private static FileStream OpenExisting(string path)
    {
        try
        {
            return new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, bufferSize: 0);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new CommandFailedException($"There is no file '{path}'.", "Check the path.");
        }
    }

    /// <summary>
    /// Returns whether the file ends at its reported length. Kernel files such as <c>/proc/version</c> report a length of zero, and other
    /// files may be growing.
    /// </summary>
    private static bool HasLength(FileStream file)
    {
        long length = file.Length;
        Span<byte> piece = stackalloc byte[1];
        return RandomAccess.Read(file.SafeFileHandle, piece, length) == 0
            && (length == 0 || RandomAccess.Read(file.SafeFileHandle, piece, length - 1) == 1);
    }

    private static BlobFile Spool(Stream stream)
    {
        FileStream spool = TemporaryFile.Create();
        stream.CopyTo(spool, CopyBytes);
        return new BlobFile(spool);
    }

    private static BlobFile SpoolEncrypted(Stream stream)
    {
        EncryptedSpool spool = new();
        byte[] buffer = new byte[CopyBytes];
        while (stream.Read(buffer) is > 0 and int count)
            spool.Append(buffer.AsSpan(0, count));
        return new BlobFile(spool);
    }
}
