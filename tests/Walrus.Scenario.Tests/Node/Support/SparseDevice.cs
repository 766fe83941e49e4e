using System.Collections.Concurrent;
using Walrus.Storage.Devices;

namespace Walrus.Scenario.Tests.Node.Support;

/// <summary>An in-memory device with sparse files, so that a real store can hold gigabytes of zero-filled slivers.</summary>
internal sealed class SparseDevice : IStorageDevice
{
    private readonly ConcurrentDictionary<string, SparseFile> _files = new();

    public string Location => "sparse memory";

    public IReadOnlyList<string> List() => [.. _files.Keys.Order(StringComparer.Ordinal)];

    public IStorageFile Create(string name) => _files[name] = new SparseFile(name);

    public IStorageFile Open(string name, FileAccess access) => _files.GetValueOrDefault(name) ?? throw new FileNotFoundException(name);

    public void Delete(string name) => _files.TryRemove(name, out _);

    public void Rename(string name, string newName)
    {
        _files[newName] = _files[name];
        Delete(name);
    }

    public void SyncNames() { }

    public IDisposable Lock(string name) => new MemoryDevice().Lock(name);

    private sealed class SparseFile(string name) : IStorageFile
    {
        private const int PageSize = 16 << 10;

        private static readonly byte[] Zeros = new byte[PageSize];

        private readonly ConcurrentDictionary<long, byte[]> _pages = new();

        public string Name => name;

        public long Length { get; private set; }

        public ValueTask<int> ReadAsync(long offset, Memory<byte> buffer, CancellationToken cancellationToken)
        {
            int length = (int)Math.Clamp(Length - offset, 0, buffer.Length);
            foreach ((long page, Range inPage, Range inBuffer) in Split(offset, length))
                _pages.GetValueOrDefault(page, Zeros).AsSpan(inPage).CopyTo(buffer.Span[inBuffer]);
            return new(length);
        }

        public ValueTask WriteAsync(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
        {
            foreach (ReadOnlyMemory<byte> buffer in buffers)
            {
                foreach ((long page, Range inPage, Range inBuffer) in Split(offset, buffer.Length))
                {
                    if (_pages.ContainsKey(page) || buffer.Span[inBuffer].ContainsAnyExcept((byte)0))
                        buffer.Span[inBuffer].CopyTo(_pages.GetOrAdd(page, static _ => new byte[PageSize]).AsSpan(inPage));
                }

                offset += buffer.Length;
            }

            Length = Math.Max(Length, offset);
            return ValueTask.CompletedTask;
        }

        public ValueTask SyncAsync() => ValueTask.CompletedTask;

        public void BeginSync(long offset, long length) { }

        public void Truncate(long length) => Length = length;

        public bool TryPunch(long offset, long length) => false;

        public void Uncache(long offset, long length) { }

        public void Dispose() { }

        private static IEnumerable<(long Page, Range InPage, Range InBuffer)> Split(long offset, int length)
        {
            for (int done = 0, count; done < length; done += count)
            {
                int start = (int)((offset + done) % PageSize);
                count = Math.Min(PageSize - start, length - done);
                yield return ((offset + done) / PageSize, start..(start + count), done..(done + count));
            }
        }
    }
}
