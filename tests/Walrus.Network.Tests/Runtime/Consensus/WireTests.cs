using Walrus.Consensus.Algorithm;
using Walrus.Consensus.Committees;
using Walrus.Consensus.Messages;
using Walrus.Consensus.Seam;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Consensus.Voters;
using Walrus.Runtime.Consensus.Wire;
using Walrus.Storage.Devices;
using Request = Walrus.Consensus.Messages.Request;

namespace Walrus.Network.Tests.Runtime.Consensus;

public sealed class WireTests
{
    private static readonly byte[] Signature = [.. Enumerable.Range(0, 96).Select(static i => (byte)i)];
    private static readonly Candidate Block = new(
        new Envelope(new Digest(1, 2), new NodeId(new Digest(3, 4)), 1), 1234, new byte[] { 5, 6 });
    private static readonly QuorumCertificate Prevotes = new(7, 1, Step.Prevote, Block.Id, [0, 2, 9], Signature);
    private static readonly Vote Nil = new(7, 2, Step.Precommit, null, 3, Signature);
    private static readonly Proposal Repeated = new(7, 2, Block, Prevotes, Signature);
    private static readonly Message[] All =
        [Repeated, Nil, Prevotes, new VoteSet(7, 2, [Nil]), new Decision(Block, Prevotes), new Request(7, Request.DecisionsOnly)];

    [Fact]
    public void Serialized_vote_matches_the_specification() => Assert.Equal(
        "01" + "0700000000000000" + "02000000" + "02" + "00" + "03000000" + Convert.ToHexString(Signature),
        Convert.ToHexString(MessageFormat.ToBytes(Nil)));

    [Fact, Scenario]
    public void Corrupted_messages_are_rejected_or_round_trip_exactly()
    {
        byte[] batch = [.. All.SelectMany(MessageFormat.ToBytes)];
        List<Message> read = MessageFormat.ReadAll(batch, limit: 6);
        Assert.Equal(batch, read.SelectMany(MessageFormat.ToBytes));
        Assert.Equal<int>([0, 2, 9], ((QuorumCertificate)read[2]).Signers);
        Assert.Equal(All[^1], read[^1]);
        Assert.Throws<BcsException>(() => MessageFormat.ReadAll(batch, limit: 5));
        for (int i = 0; i < batch.Length; i++)
        {
            byte[] damaged = [.. batch];
            damaged[i] ^= 0x83;
            if (Record.Exception(() => read = MessageFormat.ReadAll(damaged, limit: 100)) is { } refusal)
                Assert.IsType<BcsException>(refusal);
            else
                Assert.Equal(damaged, read.SelectMany(MessageFormat.ToBytes));
            Assert.All(read, static message => Assert.True(message.Round >= 0 || message is Request));
        }
    }

    [Fact]
    public void Credential_is_bound_to_its_network_receiver_and_body()
    {
        using Ed25519Account account = Ed25519Account.FromSeed(new byte[32]);
        (NetworkId network, ObjectId from, ObjectId to) = (new(Id(1).Bytes), Id(2), Id(3));
        string header = PeerCredential.Create(network, from, to, account, "votes"u8);

        PeerCredential credential = PeerCredential.Verify(network, to, header)!;

        Assert.Equal((from, account.Address), (credential.From, credential.Account));
        Assert.True(credential.Covers("votes"u8));
        Assert.False(credential.Covers("other"u8));
        Assert.Null(PeerCredential.Verify(network, from, header));
        Assert.Null(PeerCredential.Verify(new NetworkId(Id(4).Bytes), to, header));
        Assert.All([null, "", "?", header[4..], header + header], bad => Assert.Null(PeerCredential.Verify(network, to, bad)));
    }

    [Fact]
    public async Task Torn_write_leaves_the_previous_signing_record_and_its_lock_intact()
    {
        MemoryDevice disk = new();
        SigningRecordFile file = await OpenAsync(disk);
        Assert.Null(file.Synced);
        await file.SaveAsync(new SigningRecord(7, new RoundState(2, Step.Precommit, new(Repeated, Prevotes), null), Precommit: Nil));
        byte[] before = [.. disk.Read("a.record-1")];
        await file.SaveAsync(new SigningRecord(8));
        Assert.Equal(8ul, (await OpenAsync(disk)).Synced!.Height);

        disk.Replace("a.record-0", disk.Read("a.record-0").AsSpan(..40));
        disk.Replace("a.record-1", before);
        file = await OpenAsync(disk);

        SigningRecord kept = file.Synced!;
        Assert.Equal((7ul, 2, Block.Id, 3), (kept.Height, kept.State.Round, kept.State.Locked!.Block.Id, kept.Precommit!.Voter));
        await file.SaveAsync(new SigningRecord(9));
        Assert.Equal(9ul, (await OpenAsync(disk)).Synced!.Height);
    }

    [Theory]
    [InlineData("a.record-0")]
    [InlineData("a.record-1")]
    public async Task Damage_to_one_file_does_not_restore_an_older_signing_record(string damaged)
    {
        MemoryDevice disk = new();
        SigningRecordFile file = await OpenAsync(disk);
        await file.SaveAsync(new SigningRecord(7));
        await file.SaveAsync(new SigningRecord(8));

        disk.Replace(damaged, new byte[100]);

        Assert.Equal(8ul, (await OpenAsync(disk)).Synced!.Height);
    }

    private static ObjectId Id(byte fill) => new(Enumerable.Repeat(fill, 32).ToArray());

    private static async Task<SigningRecordFile> OpenAsync(MemoryDevice disk)
    {
        SigningRecordFile file = new(disk, "a");
        await file.LoadAsync(TestContext.Current.CancellationToken);
        return file;
    }
}
