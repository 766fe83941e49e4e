namespace Walrus.Core.Signatures;

/// <summary>A message together with the key and the signature to verify it against.</summary>
/// <param name="Key">The signer's key.</param>
/// <param name="Message">The bytes that were signed.</param>
/// <param name="Signature">The signature over the message.</param>
internal readonly record struct SignedBytes(BlsPublicKey Key, ReadOnlyMemory<byte> Message, BlsSignature Signature);
