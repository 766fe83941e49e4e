using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Walrus.Core.Bcs;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Transactions;

/// <summary>A list of commands from one account that are applied atomically.</summary>
public sealed class Transaction : IBcs<Transaction>
{
    /// <summary>The version of the transaction format.</summary>
    public const byte FormatVersion = 1;

    // This version has the same layout, with the maximum fee appended after the commands.
    private const byte VersionWithMaxFee = 2;

    private readonly byte[] _bytes;

    /// <summary>Creates a transaction from <paramref name="sender"/>.</summary>
    public Transaction(NetworkId network, Address sender, ulong nonce, Epoch expiry, IEnumerable<Command> commands)
        : this(network, sender, nonce, expiry, commands, maxFee: null) { }

    /// <summary>Creates a transaction from <paramref name="sender"/> that pays a fee of at most <paramref name="maxFee"/> FROST.</summary>
    public Transaction(NetworkId network, Address sender, ulong nonce, Epoch expiry, IEnumerable<Command> commands, ulong? maxFee)
    {
        Network = network;
        Sender = sender;
        Nonce = nonce;
        Expiry = expiry;
        Commands = [.. commands];
        MaxFee = maxFee;
        _bytes = BcsFormat.ToBytes(this);
        Digest = TransactionDigest.Of(_bytes);
    }

    // Deserializes a transaction and keeps the bytes that were read. They are already canonical and need not be serialized again.
    private Transaction(ref BcsReader reader, int start, bool hasMaxFee)
    {
        Network = NetworkId.Read(ref reader);
        Sender = Address.Read(ref reader);
        Nonce = reader.U64();
        Expiry = new Epoch(reader.U32());
        Commands = ImmutableCollectionsMarshal.AsImmutableArray(reader.Vector<Command>());
        MaxFee = hasMaxFee ? reader.U64() : null;
        _bytes = reader.Since(start).ToArray();
        Digest = TransactionDigest.Of(_bytes);
    }

    /// <summary>The network that the transaction is meant for.</summary>
    public NetworkId Network { get; }

    /// <summary>The account that pays and that must sign.</summary>
    public Address Sender { get; }

    /// <summary>The zero-based sequence number among the sender's transactions. Nonces have no gaps.</summary>
    public ulong Nonce { get; }

    /// <summary>The last epoch in which the transaction may be executed. It can be at most one epoch after the current epoch.</summary>
    public Epoch Expiry { get; }

    /// <summary>The commands to execute, in order.</summary>
    public ImmutableArray<Command> Commands { get; }

    /// <summary>
    /// The maximum fee in FROST, or null to use the network's <see cref="GovernedParameter.DefaultMaxFeeFrost"/>. A network without
    /// <see cref="Feature.OpenNetwork"/> refuses a transaction that specifies a maximum fee.
    /// </summary>
    public ulong? MaxFee { get; }

    /// <summary>Whether any command contains a certificate, which takes milliseconds to verify.</summary>
    public bool HasCertificates => Commands.Any(static command => command.Evidence is not null);

    /// <summary>The canonical bytes.</summary>
    public ReadOnlyMemory<byte> Bytes => _bytes;

    /// <summary>The hash that identifies the transaction.</summary>
    public TransactionDigest Digest { get; }

    /// <inheritdoc/>
    public void Write(BcsWriter writer)
    {
        writer.U8(MaxFee is null ? FormatVersion : VersionWithMaxFee);
        writer.Value(Network);
        writer.Value(Sender);
        writer.U64(Nonce);
        writer.U32(Expiry.Value);
        writer.Vector(Commands);
        if (MaxFee is { } maxFee)
            writer.U64(maxFee);
    }

    /// <inheritdoc/>
    public static Transaction Read(ref BcsReader reader)
    {
        int start = reader.Position;
        byte version = reader.U8();
        if (version is not (FormatVersion or VersionWithMaxFee))
            throw new BcsException($"Transactions of version {version} are not supported; this program reads versions 1 and 2.");
        return new Transaction(ref reader, start, hasMaxFee: version == VersionWithMaxFee);
    }

    /// <summary>Reads the sender from a serialized transaction without decoding the commands.</summary>
    /// <exception cref="BcsException">The data is too short.</exception>
    internal static Address ReadSender(ReadOnlySpan<byte> bytes)
    {
        BcsReader reader = new(bytes);
        reader.Fixed(sizeof(byte) + Bytes32.Length);
        return Address.Read(ref reader);
    }
}
