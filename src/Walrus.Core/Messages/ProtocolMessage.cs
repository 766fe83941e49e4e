using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;

namespace Walrus.Core.Messages;

/// <summary>A message that nodes sign. It consists of a type, version 0, application id 3, an epoch and a body.</summary>
/// <param name="Epoch">The epoch in which the message is signed. The message is valid only in that epoch.</param>
/// <param name="Body">The content of the message.</param>
internal sealed record ProtocolMessage(Epoch Epoch, MessageBody Body) : IBcs<ProtocolMessage>
{
    /// <summary>The only version of the message header.</summary>
    public const byte IntentVersion = 0;

    /// <summary>The id that distinguishes this application from others that sign messages with the same header format.</summary>
    public const byte ApplicationId = 3;

    /// <summary>The type byte.</summary>
    public IntentType Type => Body.Type;

    /// <summary>Returns the bytes that are signed.</summary>
    public byte[] ToBytes() => BcsFormat.ToBytes(this);

    /// <summary>Parses a message and rejects trailing bytes, as storage nodes do.</summary>
    /// <exception cref="InvalidMessageException">The type, version or application id is not supported.</exception>
    /// <exception cref="BcsException">The input is truncated, is not canonical, or has trailing bytes.</exception>
    public static ProtocolMessage Parse(ReadOnlySpan<byte> bytes) => BcsFormat.FromBytes<ProtocolMessage>(bytes);

    /// <summary>Parses a message and ignores trailing bytes, as the ledger does.</summary>
    /// <exception cref="InvalidMessageException">The type, version or application id is not supported.</exception>
    /// <exception cref="BcsException">The bytes are truncated or not canonical.</exception>
    public static ProtocolMessage ParsePrefix(ReadOnlySpan<byte> bytes)
    {
        BcsReader reader = new(bytes);
        return Read(ref reader);
    }

    /// <summary>Parses a message whose body must be a <typeparamref name="TBody"/>, and rejects trailing bytes.</summary>
    /// <exception cref="InvalidMessageException">The type, version or application id is not the expected value.</exception>
    /// <exception cref="BcsException">The input is truncated, is not canonical, or has trailing bytes.</exception>
    public static (Epoch Epoch, TBody Body) Parse<TBody>(ReadOnlySpan<byte> bytes) where TBody : MessageBody
    {
        ProtocolMessage message = Parse(bytes);
        return message.Body is TBody body
            ? (message.Epoch, body)
            : throw new InvalidMessageException($"This is a {message.Type} message, not a {typeof(TBody).Name}.");
    }

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.U8((byte)Type);
        writer.U8(IntentVersion);
        writer.U8(ApplicationId);
        writer.U32(Epoch.Value);
        Body.Write(writer);
    }

    /// <inheritdoc/>
    /// <exception cref="InvalidMessageException">The type, version or application id is not supported.</exception>
    public static ProtocolMessage Read(ref BcsReader reader)
    {
        IntentType type = (IntentType)reader.U8();
        byte version = reader.U8();
        byte application = reader.U8();
        if (version != IntentVersion)
            throw new InvalidMessageException($"The message has version {version} instead of {IntentVersion}.");
        if (application != ApplicationId)
            throw new InvalidMessageException($"The message is for application {application} instead of {ApplicationId}.");
        Epoch epoch = new(reader.U32());
        return new ProtocolMessage(epoch, MessageBody.Read(type, ref reader));
    }
}
