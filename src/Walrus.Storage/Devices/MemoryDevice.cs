namespace Walrus.Storage.Devices;

/// <summary>An in-memory disk for tests. Its files can be reopened after a simulated crash, or copied in their current state.</summary>
internal sealed class MemoryDevice : IStorageDevice
{
    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, MemoryFileContent> _files = new(StringComparer.Ordinal);
    private readonly HashSet<string> _locks = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public string Location => "memory";

    /// <inheritdoc/>
    public IReadOnlyList<string> List()
    {
        lock (_gate)
            return [.. _files.Keys];
    }

    /// <inheritdoc/>
    public IStorageFile Create(string name)
    {
        lock (_gate)
        {
            var content = new MemoryFileContent();
            if (!_files.TryAdd(name, content))
                throw new IOException($"{name} exists already.");
            return new MemoryFile(name, content);
        }
    }

    /// <inheritdoc/>
    public IStorageFile Open(string name, FileAccess access)
    {
        lock (_gate)
        {
            return _files.TryGetValue(name, out MemoryFileContent? content)
                ? new MemoryFile(name, content)
                : throw new FileNotFoundException($"{name} does not exist.", name);
        }
    }

    /// <inheritdoc/>
    public void Delete(string name)
    {
        lock (_gate)
            _files.Remove(name);
    }

    /// <inheritdoc/>
    public void Rename(string name, string newName)
    {
        lock (_gate)
        {
            if (!_files.Remove(name, out MemoryFileContent? content))
                throw new FileNotFoundException($"{name} does not exist.", name);
            _files[newName] = content;
        }
    }

    /// <inheritdoc/>
    public void SyncNames() { }

    /// <inheritdoc/>
    public IDisposable Lock(string name)
    {
        lock (_gate)
        {
            if (!_locks.Add(name))
                throw new DeviceLockedException(Location);
        }
        return new Holder(this, name);
    }

    /// <summary>Returns an independent copy of all files with no locks held, as another process would see the disk now.</summary>
    public MemoryDevice Copy()
    {
        var copy = new MemoryDevice();
        lock (_gate)
        {
            foreach ((string name, MemoryFileContent content) in _files)
                copy._files.Add(name, content.Copy());
        }
        return copy;
    }

    /// <summary>Returns the contents of a file.</summary>
    public byte[] Read(string name)
    {
        lock (_gate)
            return _files[name].ToArray();
    }

    /// <summary>Creates or replaces a file.</summary>
    public void Replace(string name, ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
            _files[name] = new MemoryFileContent(bytes);
    }

    private sealed class Holder(MemoryDevice device, string name) : IDisposable
    {
        private bool _released;

        public void Dispose()
        {
            lock (device._gate)
            {
                if (!_released)
                    device._locks.Remove(name);
                _released = true;
            }
        }
    }
}

/// <summary>An open handle on a file in memory.</summary>
internal sealed class MemoryFile(string name, MemoryFileContent content) : IStorageFile
{
    private volatile bool _disposed;

    public string Name { get; } = name;

    public long Length => Content.Length;

    public long AllocatedBytes => Content.AllocatedBytes;

    private MemoryFileContent Content
    {
        get
        {
            ObjectDisposedException.ThrowIf(_disposed, this);
            return content;
        }
    }

    public ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken) =>
        ValueTask.FromResult(Content.Read(offset, buffer.Span));

    public ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        foreach (ReadOnlyMemory<byte> buffer in buffers)
        {
            Content.Write(offset, buffer.Span);
            offset += buffer.Length;
        }
        return ValueTask.CompletedTask;
    }

    public ValueTask SyncAsync()
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        return ValueTask.CompletedTask;
    }

    public void BeginSync(long offset, long length) { }

    public void Truncate(long length) => Content.Truncate(length);

    public bool TryPunch(long offset, long length)
    {
        Content.Clear(offset, length);
        return true;
    }

    public void Uncache(long offset, long length) { }

    public void Dispose() => _disposed = true;
}

/// <summary>The bytes of a file in memory, which outlive the handles that are open on it.</summary>
internal sealed class MemoryFileContent
{
    private const int BlockLength = 4096;

    private readonly Lock _gate = new();
    private readonly HashSet<int> _holes = [];
    private byte[] _bytes;
    private int _length;

    public MemoryFileContent() : this([]) { }

    public MemoryFileContent(ReadOnlySpan<byte> bytes)
    {
        _bytes = bytes.ToArray();
        _length = bytes.Length;
    }

    public int Length
    {
        get
        {
            lock (_gate)
                return _length;
        }
    }

    /// <summary>The size in whole blocks, as on a real disk, excluding punched holes.</summary>
    public long AllocatedBytes
    {
        get
        {
            lock (_gate)
                return ((_length + BlockLength - 1) / BlockLength - _holes.Count) * (long)BlockLength;
        }
    }

    public int Read(long offset, Span<byte> buffer)
    {
        lock (_gate)
        {
            if (offset >= _length)
                return 0;
            int count = Math.Min(buffer.Length, _length - (int)offset);
            _bytes.AsSpan((int)offset, count).CopyTo(buffer);
            return count;
        }
    }

    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            SetLengthAtLeast(checked((int)offset + bytes.Length));
            bytes.CopyTo(_bytes.AsSpan((int)offset));
            long end = offset + bytes.Length;
            _holes.RemoveWhere(block => (block + 1L) * BlockLength > offset && (long)block * BlockLength < end);
        }
    }

    public void Truncate(long length)
    {
        lock (_gate)
        {
            SetLengthAtLeast(checked((int)length));
            _bytes.AsSpan((int)length, _length - (int)length).Clear();
            _length = (int)length;
            _holes.RemoveWhere(block => (long)block * BlockLength >= length);
        }
    }

    public void Clear(long offset, long length)
    {
        lock (_gate)
        {
            int start = (int)Math.Min(offset, _length);
            _bytes.AsSpan(start, (int)Math.Min(length, _length - start)).Clear();
            for (long block = offset / BlockLength; block * BlockLength < offset + length && (block + 1) * BlockLength <= _length; block++)
            {
                if (!_bytes.AsSpan((int)block * BlockLength, BlockLength).ContainsAnyExcept((byte)0))
                    _holes.Add((int)block);
            }
        }
    }

    public MemoryFileContent Copy() => new(ToArray());

    public byte[] ToArray()
    {
        lock (_gate)
            return _bytes.AsSpan(0, _length).ToArray();
    }

    private void SetLengthAtLeast(int length)
    {
        if (length > _bytes.Length)
            Array.Resize(ref _bytes, Math.Max(length, Math.Min(_bytes.Length * 2, Array.MaxLength)));
        _length = Math.Max(_length, length);
    }
}
