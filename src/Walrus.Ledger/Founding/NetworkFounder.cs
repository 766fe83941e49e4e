using Walrus.Core.Identifiers;
using Walrus.Core.Messages;
using Walrus.Core.Signatures;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Challenges;
using Walrus.Ledger.Networks;

namespace Walrus.Ledger.Founding;

/// <summary>Creates the genesis of a network whose keys are all in one key ring.</summary>
internal static class NetworkFounder
{
    /// <summary>The name of the account that pays for the first gateway's blobs and for its epoch transactions.</summary>
    public const string GatewayAccount = "gateway";

    /// <summary>The name of the account that funds testers.</summary>
    public const string DevelopmentAccount = "development";

    /// <summary>The name of the account that holds the WAL that is neither staked nor assigned to other accounts.</summary>
    internal const string TreasuryAccount = "treasury";

    // The S3 account's initial balance in FROST. It pays for about 600 terabyte-years at the default price, and is a thirtieth of one
    // shard's stake in a network of 1000 shards.
    private const ulong S3Balance = 100_000_000_000_000;
    private const ulong GatewayBalance = 1_000_000_000_000_000_000;
    private const ulong SkewOfOneProcessMs = 10;

    // The shortest epoch for which challenges assume shared hard disks. Shorter epochs are for tests, and their rounds last only seconds,
    // so that assumption would leave almost no sample.
    private static readonly TimeSpan MinEpochOnHardDisks = TimeSpan.FromHours(1);

    /// <summary>Returns the default name of storage node <paramref name="index"/>.</summary>
    public static string NodeName(int index) => $"node-{index}";

    /// <summary>Returns the account name of gateway <paramref name="index"/>.</summary>
    public static string GatewayName(int index) => index == 0 ? GatewayAccount : $"{GatewayAccount}-{index}";

    /// <summary>Creates the genesis from the keys in <paramref name="keys"/>, and creates any keys that are missing.</summary>
    /// <exception cref="ArgumentException">The URL of a node does not begin with <c>http://</c> or <c>https://</c>.</exception>
    public static Genesis Found(NetworkPlan plan, KeyRing keys)
    {
        ArgumentNullException.ThrowIfNull(plan);
        ArgumentNullException.ThrowIfNull(keys);
        RequireWebAddresses(plan.NodeUrls);

        // All processes with the s3 role must use the same key.
        using Ed25519Account s3 = Ed25519Account.FromSeed(keys.Buckets());
        List<GenesisAccount> funded =
            [.. Enumerable.Range(0, plan.Gateways)
                .Select(index => new GenesisAccount(AddressOf(keys, GatewayName(index)), GatewayBalance / (ulong)plan.Gateways))];
        if (plan.FundsS3)
            funded.Add(new GenesisAccount(s3.Address, S3Balance));
        if (plan.Development)
            funded.Add(new GenesisAccount(AddressOf(keys, DevelopmentAccount), GenesisDefaults.DevelopmentBalance));
        Genesis genesis = GenesisDefaults.Create(
            plan.Name,
            (ushort)plan.Shards,
            (ulong)plan.Epoch.TotalMilliseconds,
            [.. plan.NodeUrls.Select((url, index) => Identity(index, url, plan, keys))],
            AddressOf(keys, TreasuryAccount),
            funded);
        using Ed25519Account opener = keys.Account(GatewayAccount);
        if (plan.OrdersByCommittee)
            genesis = genesis.With(GovernedParameter.CommitteeOrdering, 1);
        if (plan.OpenNetwork || !plan.Development)
            genesis = genesis.With(Feature.OpenNetwork);
        if (!plan.WithoutNewRules)
        {
            genesis = genesis.WithNewRules(isProduction: plan.KeepsShards || !plan.Development)
                .WithNodesPerDisk(plan.Epoch < MinEpochOnHardDisks ? 1 : plan.NodesPerDisk);
        }

        return genesis with
        {
            ChallengeChainEnd = plan.OrdersByCommittee ? default : ChallengeChain.Of(opener, plan.Name).End,
            Parameters = plan.OneProcess
                ? genesis.Parameters.Insert(0, new GenesisParameter(GovernedParameter.ChallengeSkewMillis, SkewOfOneProcessMs))
                : genesis.Parameters,
        };
    }

    // Rejects node URLs that are not HTTP or HTTPS. The ledger itself accepts them, because an existing genesis may contain them.
    private static void RequireWebAddresses(IReadOnlyList<Uri> urls)
    {
        for (int i = 0; i < urls.Count; i++)
        {
            if (!urls[i].IsAbsoluteUri || (urls[i].Scheme != Uri.UriSchemeHttp && urls[i].Scheme != Uri.UriSchemeHttps))
                throw new ArgumentException(
                    $"Invalid URL '{urls[i].OriginalString}' of {NodeName(i)}: expected one that begins with http:// or https://.",
                    nameof(urls));
        }
    }

    private static NodeIdentity Identity(int index, Uri url, NetworkPlan plan, KeyRing keys)
    {
        (string name, long capacity) = plan.Founders?[index] ?? (NodeName(index), plan.Capacity / plan.NodeUrls.Count);
        if (plan.Tls)
            url = new UriBuilder(url) { Scheme = Uri.UriSchemeHttps }.Uri;
        BlsSecretKey protocol = keys.Protocol(name);
        Address account = AddressOf(keys, name);
        return new NodeIdentity(
            name,
            account,
            protocol.PublicKey,
            ProofOfPossession.Prove(protocol, new Epoch(0), account).Bytes,
            plan.Tls ? keys.Network(name).PublicKey : default,
            url.ToString().TrimEnd('/'),
            (ulong)capacity);
    }

    private static Address AddressOf(KeyRing keys, string name)
    {
        using Ed25519Account account = keys.Account(name);
        return account.Address;
    }
}
