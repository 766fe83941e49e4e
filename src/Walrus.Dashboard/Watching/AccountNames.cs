using System.Collections.Immutable;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Networks;
using Walrus.Runtime.Operations.Health;

namespace Walrus.Dashboard.Watching;

/// <summary>
/// Names the accounts that gateways and S3 pay from. The names come from the cluster's processes, because the ledger has no roles.
/// </summary>
internal sealed class AccountNames(ProcessIdentity self, bool isDevelopment)
{
    public const string S3 = "S3", Faucet = "Faucet";

    private readonly Dictionary<Address, (string Role, string Process)> _roles =
        self.Accounts.DistinctBy(static own => own.Value).ToDictionary(static own => own.Value, own => (own.Key, self.Name));

    private ImmutableDictionary<Address, string>? _names;

    public Address? S3Account =>
        _roles.Where(static known => known.Value.Role == "s3").Select(static Address? (known) => known.Key).FirstOrDefault();

    /// <summary>Adds the accounts of the given processes, and returns all names that are known so far.</summary>
    public ImmutableDictionary<Address, string> Read(Genesis genesis, ProcessStatusBody[] processes)
    {
        foreach (ProcessStatusBody process in processes)
        {
            foreach (FundsBody funds in process.Funds)
            {
                if (_roles.TryAdd(funds.Address, (funds.Account, process.Name)))
                    _names = null;
            }
        }

        return _names ??= Name(genesis);
    }

    private ImmutableDictionary<Address, string> Name(Genesis genesis)
    {
        Dictionary<Address, string> names = [];
        GenesisAccount[] funded = [.. genesis.Accounts.Where(static account => account.Balance == GenesisDefaults.DevelopmentBalance)];
        if (isDevelopment && funded is [var faucet])
            names[faucet.Address] = Faucet;
        foreach ((Address address, (string role, string process)) in _roles)
        {
            string title = role == "s3" ? S3 : "Gateway";
            names[address] = _roles.Values.Count(other => other.Role == role) > 1 ? $"{title} ({process})" : title;
        }

        return names.ToImmutableDictionary();
    }
}
