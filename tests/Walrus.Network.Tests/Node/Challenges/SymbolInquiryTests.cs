using Microsoft.Extensions.Logging.Abstractions;
using Walrus.Core.Bcs;
using Walrus.Core.Challenges;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Metadata;
using Walrus.Node.Challenges;
using Walrus.Storage.Slivers;

namespace Walrus.Network.Tests.Node.Challenges;

public sealed class SymbolInquiryTests : IAsyncLifetime
{
    private static readonly Task Never = new TaskCompletionSource().Task;

    private static readonly VerifiedBlobMetadata Blob =
        new BlobEncoder(new(10)) { EncodingType = EncodingType.Compact }.ComputeMetadata(new MemoryBlobSource(new byte[100]));

    private static readonly CompactQuestion Question = new(Blob.Parameters, Seed: default, [Blob.BlobId]);

    private readonly MemorySliverStore _store = new();
    private readonly RecoveryChecks _recovery;
    private TaskCompletionSource<bool> _isRecoverable = new();
    private int _checks;

    public SymbolInquiryTests() => _recovery = new RecoveryChecks(CheckAsync, NullLogger.Instance);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => await _store.PutMetadataAsync(Blob.BlobId, BcsFormat.ToBytes(Blob.Metadata), Test);

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_absent_blob_is_checked_once_and_counts_only_if_it_is_recoverable(bool isRecoverable)
    {
        _isRecoverable.SetResult(isRecoverable);
        for (int shard = 0; shard < 3; shard++)
            Assert.Equal(isRecoverable ? ShardVerdict.Wrong : ShardVerdict.Accepted, await JudgeAbsentAsync(shard, Never));
        Assert.Equal(1, _checks);
    }

    [Fact]
    public async Task A_slow_check_continues_in_the_background_and_decides_a_later_pass()
    {
        Assert.Equal(ShardVerdict.Undecided, await JudgeAbsentAsync(0, deadline: Task.CompletedTask));
        _isRecoverable.SetResult(true);
        Assert.Equal(ShardVerdict.Wrong, await JudgeAbsentAsync(0, Never));
        Assert.Equal(1, _checks);
    }

    [Fact]
    public async Task A_failed_check_decides_nothing_and_is_repeated()
    {
        _isRecoverable.SetException(new IOException("The disk failed."));
        Assert.Equal(ShardVerdict.Undecided, await JudgeAbsentAsync(0, Never));
        _isRecoverable = new();
        _isRecoverable.SetResult(true);
        Assert.Equal(ShardVerdict.Wrong, await JudgeAbsentAsync(0, Never));
    }

    [Fact]
    public async Task A_member_without_the_metadata_abstains()
    {
        _isRecoverable.SetResult(true);
        await _store.DeleteBlobAsync(Blob.BlobId, Test);
        Assert.Equal(ShardVerdict.Accepted, await JudgeAbsentAsync(0, Never));
    }

    [Fact]
    public async Task A_shard_that_commits_to_no_symbols_is_wrong() =>
        Assert.Equal(ShardVerdict.Wrong, await new SymbolInquiry(_store, _recovery, Never).JudgeAsync(Question, new(default, [])));

    private Task<bool> CheckAsync(BlobId blob)
    {
        _checks++;
        return _isRecoverable.Task;
    }

    private Task<ShardVerdict> JudgeAbsentAsync(int shard, Task deadline)
    {
        CompactAnswer absent = Question.Answer(new(shard), [.. Enumerable.Repeat(PickedSymbol.Absent, CompactQuestion.PicksPerShard)]);
        return new SymbolInquiry(_store, _recovery, deadline).JudgeAsync(Question, new ShardAnswers(new(shard), []) { Compact = absent });
    }
}
