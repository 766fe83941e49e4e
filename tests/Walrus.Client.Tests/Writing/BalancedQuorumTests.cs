using Microsoft.Extensions.Time.Testing;
using Walrus.Client.Committees;
using Walrus.Client.Writing;
using Walrus.Core.Encoding;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Parameters;
using Walrus.Core.Signatures;

namespace Walrus.Client.Tests.Writing;

/// <summary>Ten nodes hold 100 shards, of which 81 must confirm. So one node may be absent, although three could for a full blob.</summary>
public sealed class BalancedQuorumTests : IDisposable
{
    private const int Nodes = 10, Last = Nodes - 1;

    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(2);

    private readonly BlsSecretKey[] _keys =
        [.. Enumerable.Range(0, Nodes).Select(static i => BlsSecretKey.FromSeed([(byte)i, .. new byte[32]]))];
    private readonly FakeTimeProvider _time = new();
    private readonly UploadJob _job;
    private readonly UploadQuorum _quorum;
    private bool _isLastAwaited = true;

    public BalancedQuorumTests()
    {
        RedStuffParameters parameters = new(100);
        CommitteeSnapshot committee = new(new Epoch(1), parameters, _keys.Select(static (key, i) => new CommitteeMember(
            new ObjectId(key.PublicKey.Bytes.Span[..32]), $"node-{i}", new Uri($"http://{i}.test"), key.PublicKey.Bytes,
            [.. Enumerable.Range(10 * i, 10).Select(static shard => new ShardIndex(shard))])));
        BlobEncoder encoder = new(parameters) { EncodingType = EncodingType.Balanced };
        _job = new(encoder.ComputeMetadata(new MemoryBlobSource(new byte[1])), BlobPersistence.Permanent, committee.Epoch, new(), _time);
        _quorum = new(committee, _job, verifier: null) { IsAwaited = member => member != Last || _isLastAwaited };
    }

    public void Dispose()
    {
        _quorum.Dispose();
        _job.Dispose();
    }

    [Fact]
    public async Task The_certificate_waits_for_a_node_that_it_does_not_need()
    {
        ConfirmFirst(Last);
        Assert.False(_quorum.Certified.IsCompleted);

        Confirm(Last, _keys[Last]);

        Assert.Equal(Nodes, (await _quorum.Certified).Signers.Length);
    }

    [Fact]
    public void A_node_that_is_known_to_be_away_is_not_awaited()
    {
        _isLastAwaited = false;
        ConfirmFirst(Last);
        Assert.True(_quorum.Certified.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task One_wrong_signature_is_left_out()
    {
        ConfirmFirst(Last);
        Confirm(Last, _keys[0]);
        Assert.Equal(Last, (await _quorum.Certified).Signers.Length);
    }

    [Fact]
    public async Task Two_wrong_signatures_fail_the_upload_although_a_quorum_remains()
    {
        ConfirmFirst(Last - 1);
        Confirm(Last - 1, _keys[0]);
        Confirm(Last, _keys[0]);

        var failure = await Assert.ThrowsAsync<InsufficientConfirmationsException>(() => _quorum.Certified);
        Assert.Matches(@"^A balanced blob needs nodes with 81 of the 100 shards\. Absent: node-8 .*; node-9 ", failure.Message);
    }

    [Theory]
    [InlineData(9, 1, true, false)]
    [InlineData(9, 2, true, true)]
    [InlineData(9, 8, false, false)]
    [InlineData(9, 9, false, true)]
    [InlineData(8, 60, true, false)]
    public void Only_a_node_that_is_not_needed_is_given_up(int confirmed, int seconds, bool isIdle, bool isCertified)
    {
        ConfirmFirst(confirmed);
        _time.Advance(TimeSpan.FromSeconds(seconds));

        _quorum.FailStalledNodes(Wait, _ => isIdle);

        Assert.Equal(isCertified ? TaskStatus.RanToCompletion : TaskStatus.WaitingForActivation, _quorum.Certified.Status);
    }

    [Theory]
    [InlineData(9, true)]
    [InlineData(8, false)]
    public void The_deadline_certifies_the_blob_if_enough_nodes_have_confirmed(int confirmed, bool isCertified)
    {
        ConfirmFirst(confirmed);
        Assert.Equal(isCertified, _quorum.CertifyWithoutWaiting());
    }

    private void ConfirmFirst(int count)
    {
        for (int member = 0; member < count; member++)
            Confirm(member, _keys[member]);
    }

    private void Confirm(int member, BlsSecretKey key)
    {
        var signed = SignedMessage.Sign(key, _job.Epoch, new StorageConfirmation(_job.Metadata.BlobId, _job.Persistence));
        _quorum.Confirm(member, new NodeConfirmation(signed));
    }
}
