using System.Runtime.CompilerServices;
using Walrus.Storage.Journals;

namespace Walrus.Support.Stores;

/// <summary>A journal that calls a test hook before each lock acquisition, append and read. The hook can delay or throw.</summary>
/// <param name="inner">The journal that stores the records. The default is an in-memory journal.</param>
internal sealed class HinderedJournal(ILedgerJournal? inner = null) : ILedgerJournal
{
    private readonly ILedgerJournal _inner = inner ?? new MemoryLedgerJournal();

    public Func<Task> BeforeAcquire { get; set; } = static () => Task.CompletedTask;

    public Func<Task> BeforeAppend { get; set; } = static () => Task.CompletedTask;

    public Func<Task> BeforeRead { get; set; } = static () => Task.CompletedTask;

    public Action AfterRelease { get; set; } = static () => { };

    public async ValueTask<long> AcquireWriterAsync(CancellationToken cancellationToken = default)
    {
        await BeforeAcquire().WaitAsync(cancellationToken);
        return await _inner.AcquireWriterAsync(cancellationToken);
    }

    public async ValueTask<long> AppendAsync(
        long expectedPosition, IReadOnlyList<ReadOnlyMemory<byte>> records, CancellationToken cancellationToken = default)
    {
        await BeforeAppend();
        return await _inner.AppendAsync(expectedPosition, records, cancellationToken);
    }

    public async ValueTask ReleaseWriterAsync()
    {
        await _inner.ReleaseWriterAsync();
        AfterRelease();
    }

    public async IAsyncEnumerable<JournalRecord> ReadAsync(
        long from, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await BeforeRead();
        await foreach (JournalRecord record in _inner.ReadAsync(from, cancellationToken))
            yield return record;
    }

    public async ValueTask<long> GetHeadAsync(CancellationToken cancellationToken = default)
    {
        await BeforeRead();
        return await _inner.GetHeadAsync(cancellationToken);
    }

    public ValueTask WaitForAppendAsync(long position, CancellationToken cancellationToken = default) =>
        _inner.WaitForAppendAsync(position, cancellationToken);

    public ValueTask DisposeAsync() => _inner.DisposeAsync();
}
