using System.Text.Json;
using Walrus.Cli.Options;
using Walrus.Core;
using Walrus.Core.Files;
using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Founding;
using Walrus.Ledger.Networks;

namespace Walrus.Cli.Founding;

/// <summary>
/// An independent operator's public file, which describes its node and its gateway and S3 accounts. It contains no secrets.
/// </summary>
internal sealed record OperatorFile(NodeIdentity Node, Address Gateway, Address S3)
{
    private const int MaxBytes = 64 << 10;
    private const ulong S3Balance = 100_000_000_000_000;

    // The stake owner's initial balance. An account needs some WAL before it can send transactions.
    private const ulong StakeOwnerBalance = 1_000_000_000_000;

    /// <summary>
    /// The account that owns the node's initial stake, or null to use the node's own account, whose key is on the server.
    /// </summary>
    public Address? StakeOwner { get; init; }

    /// <summary>Creates the operator file, and generates any missing keys. A node with an https URL also gets a network key.</summary>
    public static OperatorFile Create(KeyRing keys, string name, Uri url, long capacity)
    {
        BlsSecretKey protocol = keys.Protocol(name);
        using Ed25519Account node = keys.Account(name), gateway = keys.Account(NetworkFounder.GatewayAccount);
        using Ed25519Account s3 = Ed25519Account.FromSeed(keys.Buckets());
        NodeIdentity identity = new(
            name, node.Address, protocol.PublicKey, ProofOfPossession.Prove(protocol, new Epoch(0), node.Address).Bytes,
            url.Scheme == Uri.UriSchemeHttps ? keys.Network(name).PublicKey : default, url.ToString().TrimEnd('/'), (ulong)capacity);
        return new OperatorFile(identity, gateway.Address, s3.Address);
    }

    /// <summary>
    /// Builds a genesis that gives each operator an equal share of all WAL, and gives nobody an emergency capability. 90% of each share is
    /// staked, so that no operator gains much by staking the rest. The order of the files does not matter.
    /// </summary>
    public static Genesis Assemble(IReadOnlyList<OperatorFile> files, string name, int shards, TimeSpan epoch)
    {
        OperatorFile[] operators = [.. files.OrderBy(static file => file.Node.Name, StringComparer.Ordinal)];
        ulong share = Genesis.Supply / (ulong)operators.Length, stake = share / 10 * 9;
        SortedDictionary<Address, ulong> balances = new() { [operators[0].Gateway] = Genesis.Supply % (ulong)operators.Length };
        foreach ((Address account, ulong amount) in operators.SelectMany(file => file.Divide(share - stake)))
            balances[account] = balances.GetValueOrDefault(account) + amount;

        Genesis usual = GenesisDefaults.Create(
            name, (ushort)shards, (ulong)epoch.TotalMilliseconds, [.. operators.Select(static file => file.Node)], treasury: default);
        Genesis shared = usual with
        {
            Foundation = null,
            Accounts = [.. balances.Select(static account => new GenesisAccount(account.Key, account.Value))],
            Nodes = [.. usual.Nodes.Select(node => node with { Stake = stake })],
        };
        foreach ((int index, OperatorFile file) in operators.Index())
            shared = file.StakeOwner is { } owner ? shared.WithStakeOwner(index, owner) : shared;
        return shared.With(GovernedParameter.CommitteeOrdering, 1).With(Feature.OpenNetwork).WithNewRules();
    }

    /// <exception cref="CommandFailedException">The file is not an operator file, or its proof of possession is invalid.</exception>
    public static OperatorFile Read(string path)
    {
        try
        {
            if (new FileInfo(path).Length > MaxBytes)
                throw new FormatException($"It has more than {MaxBytes} bytes.");
            using JsonDocument json = JsonDocument.Parse(File.ReadAllText(path));
            string Text(string name) => json.RootElement.TryGetProperty(name, out JsonElement value) && value.ToString() is { } text
                ? text
                : throw new FormatException($"It has no {name}.");
            Address Account(string name) => Address.Parse(Text(name)) is var address && !GenesisMarks.IsReserved(address)
                ? address
                : throw new FormatException($"Its {name} is a reserved address.");
            NodeIdentity node = new(
                Text("name"), Account("account"), BlsPublicKey.Parse(Convert.FromBase64String(Text("publicKey"))),
                Convert.FromBase64String(Text("proofOfPossession")), Convert.FromBase64String(Text("networkKey")), Text("url"),
                ulong.Parse(Text("capacity"), System.Globalization.CultureInfo.InvariantCulture));
            if (!new LedgerOptions().Possession.IsProven(new(node.Account, node.BlsKey), new Epoch(0), node.ProofOfPossession.Span))
                throw new FormatException("Its proof of possession does not match its key and account.");
            Address? owner = json.RootElement.TryGetProperty("stakeOwner", out _) ? Account("stakeOwner") : null;
            return NetworkOptions.Find(node.Url) is null
                ? throw new FormatException("Its url does not begin with http:// or https://.")
                : new OperatorFile(node, Account("gatewayAccount"), Account("s3Account")) { StakeOwner = owner };
        }
        catch (Exception ex)
            when (ex is JsonException or FormatException or OverflowException or InvalidOperationException or ProtocolException)
        {
            throw new CommandFailedException(
                $"Invalid operator file '{path}': {ex.Message}", "`walrus operator init` writes such a file.");
        }
    }

    public void Write(string path)
    {
        using MemoryStream bytes = new();
        using (Utf8JsonWriter json = new(bytes, new JsonWriterOptions { Indented = true }))
        {
            json.WriteStartObject();
            json.WriteString("name", Node.Name);
            json.WriteString("url", Node.Url);
            json.WriteNumber("capacity", Node.CapacityBytes);
            json.WriteString("account", Node.Account.ToString());
            json.WriteBase64String("publicKey", Node.BlsKey.Bytes.Span);
            json.WriteBase64String("proofOfPossession", Node.ProofOfPossession.Span);
            json.WriteBase64String("networkKey", Node.NetworkKey.Span);
            json.WriteString("gatewayAccount", Gateway.ToString());
            json.WriteString("s3Account", S3.ToString());
            if (StakeOwner is { } owner)
                json.WriteString("stakeOwner", owner.ToString());
            json.WriteEndObject();
        }

        DurableFile.Create(path, [.. bytes.ToArray(), (byte)'\n']);
    }

    /// <summary>Divides the unstaked WAL among the operator's accounts. The gateway receives the remainder.</summary>
    private IEnumerable<GenesisAccount> Divide(ulong unstaked)
    {
        List<GenesisAccount> accounts = [new(Node.Account, GenesisDefaults.NodeBalance), new(S3, S3Balance)];
        if (StakeOwner is { } owner)
            accounts.Add(new GenesisAccount(owner, StakeOwnerBalance));
        ulong rest = accounts.Aggregate(unstaked, static (left, account) => left - account.Balance);
        return accounts.Append(new GenesisAccount(Gateway, rest));
    }
}
