using System.Text.Json;
using System.Text.Json.Serialization;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Core.Signatures;

namespace Walrus.Core.Messages;

/// <summary>
/// A serialized message and its unverified signature. Parsing a signature is expensive, so nothing is parsed until <see cref="Verify"/> or
/// <see cref="ParseSignature"/> is called.
/// </summary>
[JsonConverter(typeof(SignedMessageJsonConverter))]
internal sealed class SignedMessage : IBcs<SignedMessage>
{
    /// <summary>Creates a signed message from received bytes, without verifying it.</summary>
    /// <param name="message">The bytes that are signed.</param>
    /// <param name="signature">The 96-byte signature.</param>
    /// <exception cref="InvalidSignatureException">The signature is not 96 bytes long.</exception>
    public SignedMessage(ReadOnlyMemory<byte> message, ReadOnlyMemory<byte> signature)
    {
        if (signature.Length != BlsSignature.Length)
            throw new InvalidSignatureException($"A signature has {BlsSignature.Length} bytes, not {signature.Length}.");
        SerializedMessage = message;
        Signature = signature;
    }

    /// <summary>The bytes that are signed, which are the BCS encoding of a <see cref="ProtocolMessage"/>.</summary>
    public ReadOnlyMemory<byte> SerializedMessage { get; }

    /// <summary>The signature, 96 bytes.</summary>
    public ReadOnlyMemory<byte> Signature { get; }

    /// <summary>Signs <paramref name="body"/> for <paramref name="epoch"/>.</summary>
    public static SignedMessage Sign(BlsSecretKey key, Epoch epoch, MessageBody body)
    {
        ArgumentNullException.ThrowIfNull(key);
        byte[] message = new ProtocolMessage(epoch, body).ToBytes();
        return new SignedMessage(message, key.Sign(message).Bytes);
    }

    /// <summary>Reads <c>{"serializedMessage": base64, "signature": base64}</c>.</summary>
    /// <exception cref="JsonException">The JSON does not have this format.</exception>
    public static SignedMessage FromJson(JsonElement element) => SignedMessageJsonConverter.Read(element);

    /// <summary>Parses the signature and checks that it is a valid curve point.</summary>
    /// <exception cref="InvalidSignatureException">The bytes are not a signature.</exception>
    public BlsSignature ParseSignature() => BlsSignature.Parse(Signature.Span);

    /// <summary>Verifies that the message was signed by <paramref name="key"/>, and returns the parsed message.</summary>
    /// <exception cref="InvalidSignatureException">The signature is not valid for this key.</exception>
    /// <exception cref="InvalidMessageException">The type, version or application id is not supported.</exception>
    /// <exception cref="BcsException">The signed bytes are not a message.</exception>
    public ProtocolMessage Verify(BlsPublicKey key)
    {
        if (!BlsVerifier.Verify(key, SerializedMessage.Span, ParseSignature()))
            throw new InvalidSignatureException($"The message is not signed by {key}.");
        return ProtocolMessage.Parse(SerializedMessage.Span);
    }

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.Bytes(SerializedMessage.Span);
        writer.Fixed(Signature.Span);
    }

    /// <inheritdoc/>
    public static SignedMessage Read(ref BcsReader reader) =>
        new(reader.Bytes().ToArray(), reader.Fixed(BlsSignature.Length).ToArray());
}
