using System.Text.Json;
using CsCheck;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Core.Tests.Signatures;

namespace Walrus.Core.Tests.Messages;

public sealed class ProtocolMessageTests
{
    private static readonly JsonElement Vectors = MessageVectors.Load("messages.json");
    private static readonly byte[] Confirmation =
        new ProtocolMessage(new Epoch(21), new StorageConfirmation(default, BlobPersistence.Permanent)).ToBytes();

    [Fact]
    public void Confirmation_encodings_match_the_test_vectors()
    {
        foreach (JsonElement vector in Vectors.Each("confirmations"))
        {
            BlobPersistence persistence = vector.Text("persistence") == "permanent"
                ? BlobPersistence.Permanent
                : BlobPersistence.Deletable(ObjectId.Parse(vector.Text("object_id")));
            AssertForm(vector, new StorageConfirmation(BlobId.Parse(vector.Text("blob_id")), persistence));
        }
    }

    [Fact]
    public void Encodings_of_messages_other_than_confirmations_match_the_test_vectors()
    {
        foreach (JsonElement vector in Vectors.Each("other_messages"))
        {
            AssertForm(vector, vector.Text("kind") switch
            {
                "invalid_blob_id" => new InvalidBlobIdMessage(new BlobId(vector.Hex("blob_id_hex"))),
                "sync_shard" => SyncShard(vector),
                "proof_of_possession" =>
                    new ProofOfPossession(Address.Parse(vector.Text("sui_address")), BlsPublicKey.Parse(vector.Hex("public_key"))),
                string kind => throw new InvalidDataException(kind),
            });
        }
    }

    [Fact]
    public void Every_message_type_round_trips()
    {
        MessageBody[] bodies =
        [
            new ProofOfPossession(default, Signers.Key(1).PublicKey),
            new StorageConfirmation(default, BlobPersistence.Deletable(default)),
            new InvalidBlobIdMessage(default),
            new SyncShardRequest(new ShardIndex(1), Axis.Secondary, default, 7, new Epoch(2)),
            new DenyListUpdateMessage(default, 1, 2, default),
            new DenyListedBlobDeletedMessage(default),
            new ProtocolVersionMessage(new Epoch(4), 5),
            new ChallengeNonceMessage(default, 2),
            new CheckpointMessage(6, default),
            new SnapshotMessage(6, default, 8),
            new StorageStatement(default, TimeMs: 3, default, new Epoch(9)),
        ];
        int[] lengths = [87, 72, 39, 55, 87, 39, 19, 40, 47, 55, 83];
        Assert.Equal(Enum.GetValues<IntentType>(), bodies.Select(body => body.Type));
        foreach ((MessageBody body, int length) in bodies.Zip(lengths))
        {
            ProtocolMessage message = new(new Epoch(9), body);
            byte[] bytes = message.ToBytes();
            Assert.Equal(length, bytes.Length);
            Assert.Equal(message, ProtocolMessage.Parse(bytes));
            Assert.Throws<BcsException>(() => ProtocolMessage.Parse(bytes.AsSpan(0, length - 1)));
            Assert.Throws<BcsException>(() => ProtocolMessage.Parse([.. bytes, 0]));
            Assert.Equal(message, ProtocolMessage.ParsePrefix([.. bytes, 0]));
        }
    }

    [Theory]
    [InlineData(0, 10)]
    [InlineData(0, 255)]
    [InlineData(1, 1)]
    [InlineData(2, 0)]
    [InlineData(2, 4)]
    public void An_unknown_type_version_or_application_id_is_rejected(int position, byte value)
    {
        byte[] bytes = [.. Confirmation];
        bytes[position] = value;
        Assert.Throws<InvalidMessageException>(() => ProtocolMessage.Parse(bytes));
    }

    [Fact]
    public void Non_canonical_bodies_are_rejected()
    {
        byte[] confirmation = [.. Confirmation];
        confirmation[^1] = 2;
        Assert.Throws<BcsException>(() => ProtocolMessage.Parse(confirmation));

        byte[] sync = new ProtocolMessage(default, new SyncShardRequest(default, Axis.Primary, default, 1, default)).ToBytes();
        foreach (int position in new[] { 7, 10 })
        {
            byte[] bytes = [.. sync];
            bytes[position] = 2;
            Assert.Throws<BcsException>(() => ProtocolMessage.Parse(bytes));
        }

        byte[] proof = new ProtocolMessage(default, new ProofOfPossession(default, Signers.Key(1).PublicKey)).ToBytes();
        proof[39] ^= 0x80;
        Assert.Throws<InvalidKeyException>(() => ProtocolMessage.Parse(proof));
    }

    [Fact]
    public void Parsing_with_the_wrong_body_type_throws()
    {
        (Epoch epoch, StorageConfirmation body) = ProtocolMessage.Parse<StorageConfirmation>(Confirmation);
        Assert.Equal(new Epoch(21), epoch);
        Assert.Equal(BlobPersistence.Permanent, body.Persistence);
        Assert.Throws<InvalidMessageException>(() => ProtocolMessage.Parse<InvalidBlobIdMessage>(Confirmation));
    }

    [Fact]
    public void Random_bytes_round_trip_or_are_rejected() => Gen.Select(Gen.Byte[0, 9], Gen.Byte.Array[0, 90]).ForAll((type, rest) =>
    {
        byte[] bytes = [type, 0, 3, .. rest];
        try
        {
            Assert.Equal(bytes, ProtocolMessage.Parse(bytes).ToBytes());
        }
        catch (ProtocolException exception)
        {
            Assert.NotEmpty(exception.Message);
        }
    });

    private static SyncShardRequest SyncShard(JsonElement vector) => new(
        new ShardIndex(vector.GetProperty("shard_index").GetInt32()),
        vector.Text("sliver_type") == "primary" ? Axis.Primary : Axis.Secondary,
        new BlobId(vector.Hex("starting_blob_id_hex")),
        vector.GetProperty("sliver_count").GetUInt64(),
        new Epoch(vector.GetProperty("request_epoch").GetUInt32()));

    private static void AssertForm(JsonElement vector, MessageBody body)
    {
        ProtocolMessage message = new(new Epoch(vector.GetProperty("epoch").GetUInt32()), body);
        Assert.Equal(vector.Text("message_hex"), Convert.ToHexStringLower(message.ToBytes()));
        Assert.Equal(message, ProtocolMessage.Parse(vector.Hex("message_hex")));
    }
}
