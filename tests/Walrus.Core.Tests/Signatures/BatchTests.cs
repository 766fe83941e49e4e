using CsCheck;
using Walrus.Core.Signatures;

namespace Walrus.Core.Tests.Signatures;

public sealed class BatchTests
{
    // Three keys each sign the same two messages, so that some pairings are shared.
    private static readonly SignedBytes[] Batch = [.. Enumerable.Range(0, 6).Select(i => Sign(i / 2, [(byte)(i % 2)]))];

    private static readonly Gen<byte[]> Randomness = Gen.Byte.Array[16 * 6];

    [Fact]
    public void A_valid_batch_passes() => Randomness.ForAll(random => Assert.True(BlsVerifier.VerifyBatch(Batch, random)), iter: 3);

    [Fact]
    public void One_bad_signature_fails_the_batch() => Gen.Select(Randomness, Gen.Int[0, 5]).ForAll(
        (random, bad) =>
        {
            SignedBytes[] batch = [.. Batch];
            batch[bad] = batch[bad] with { Message = new byte[] { 7 } };
            Assert.False(BlsVerifier.VerifyBatch(batch, random));
        },
        iter: 3);

    [Fact]
    public void Batch_verification_rejects_swapped_signatures_even_though_their_sum_is_unchanged() => Randomness.ForAll(
        random =>
        {
            SignedBytes[] batch = [.. Batch];
            (batch[0], batch[2]) = (batch[0] with { Signature = batch[2].Signature }, batch[2] with { Signature = batch[0].Signature });
            Assert.Equal(
                BlsSignature.Aggregate(Batch.Select(one => one.Signature)), BlsSignature.Aggregate(batch.Select(one => one.Signature)));
            Assert.False(BlsVerifier.VerifyBatch(batch, random));
        },
        iter: 3);

    [Fact]
    public void An_empty_batch_passes() => Assert.True(BlsVerifier.VerifyBatch([], []));

    [Fact]
    public void Insufficient_or_all_zero_randomness_is_rejected()
    {
        byte[] random = new byte[16 * 6];
        Assert.Throws<ArgumentException>(() => BlsVerifier.VerifyBatch(Batch, random));
        Array.Fill(random, (byte)1);
        Assert.Throws<ArgumentException>(() => BlsVerifier.VerifyBatch(Batch, random.AsSpan(1)));
        random.AsSpan(16, 16).Clear();
        Assert.Throws<ArgumentException>(() => BlsVerifier.VerifyBatch(Batch, random));
    }

    private static SignedBytes Sign(int signer, byte[] message)
    {
        BlsSecretKey key = Signers.Key(signer + 1);
        return new SignedBytes(key.PublicKey, message, key.Sign(message));
    }
}
