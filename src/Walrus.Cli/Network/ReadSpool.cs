using Walrus.Client.Buffers;
using Walrus.Core.Encoding;

namespace Walrus.Cli.Network;

/// <summary>Holds a download until it has been checked: in memory while it is small, and then in a temporary file.</summary>
/// <param name="folder">The folder of that file; null for the system's temporary folder.</param>
internal sealed class ReadSpool(string? folder = null) : Stream
{
    public const int MaxMemoryBytes = 16 << 20;

    private readonly MemoryStream _memory = new();
    private FileStream? _file;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public IBlobSource ToSource() => _file is null
        ? new MemoryBlobSource(_memory.GetBuffer().AsMemory(0, (int)_memory.Length))
        : new FileBlobSource(_file.SafeFileHandle);

    public Task PassOnAsync(Stream destination, CancellationToken cancellationToken)
    {
        Stream content = (Stream?)_file ?? _memory;
        content.Position = 0;
        return content.CopyToAsync(destination, cancellationToken);
    }

    public override void Write(byte[] buffer, int offset, int count) => MakeRoom(count).Write(buffer, offset, count);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        MakeRoom(buffer.Length).WriteAsync(buffer, cancellationToken);

    public override void Flush() => _file?.Flush();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _memory.Dispose();
            _file?.Dispose();
        }

        base.Dispose(disposing);
    }

    private Stream MakeRoom(int count)
    {
        if (_file is null && _memory.Length + count > MaxMemoryBytes)
        {
            _file = TemporaryFile.Create(folder);
            _memory.WriteTo(_file);
        }

        return (Stream?)_file ?? _memory;
    }
}
