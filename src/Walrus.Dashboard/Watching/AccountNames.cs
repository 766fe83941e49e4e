using System.Collections.Immutable;
using Walrus.Client.Json;
using Walrus.Core.Identifiers;
using Walrus.Grains.Health;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Networks;

namespace Walrus.Dashboard.Watching;

/// <summary>Names the accounts that gateways and S3 pay from. The ledger does not know their roles; the cluster's processes do.</summary>
internal sealed class AccountNames(ProcessIdentity self, NetworkSurvey? survey, TimeProvider time, bool isDevelopment)
{
    public const string S3 = "S3";

    private static readonly TimeSpan BetweenSurveys = TimeSpan.FromMinutes(1);

    private readonly Dictionary<Address, (string Role, string Process)> _roles =
        self.Accounts.DistinctBy(static own => own.Value).ToDictionary(static own => own.Value, own => (own.Key, self.Name));

    private ImmutableDictionary<Address, string>? _names;
    private Task<ProcessStatusBody[]>? _survey;
    private long? _surveyed;

    /// <summary>The names that are known so far. Never waits for other processes.</summary>
    public async Task<ImmutableDictionary<Address, string>> ReadAsync(Genesis genesis)
    {
        if (_survey is { IsCompleted: true } finished)
        {
            (_survey, _names) = (null, null);
            foreach (ProcessStatusBody process in await finished)
            {
                foreach (FundsBody funds in process.Funds)
                    _roles.TryAdd(funds.Address, (funds.Account, process.Name));
            }
        }

        if (survey is not null && _survey is null && (_surveyed is not { } last || time.GetElapsedTime(last) >= BetweenSurveys))
            (_survey, _surveyed) = (AskAsync(survey), time.GetTimestamp());
        return _names ??= Name(genesis);
    }

    private static async Task<ProcessStatusBody[]> AskAsync(NetworkSurvey survey)
    {
        try
        {
            return (await survey.TakeAsync(CancellationToken.None)).Processes;
        }
        catch (LedgerException)
        {
            // No node has stake, which the overview reports.
            return [];
        }
    }

    private ImmutableDictionary<Address, string> Name(Genesis genesis)
    {
        Dictionary<Address, string> names = [];
        GenesisAccount[] funded = [.. genesis.Accounts.Where(static account => account.Balance == GenesisDefaults.DevelopmentBalance)];
        if (isDevelopment && funded is [var faucet])
            names[faucet.Address] = "Faucet";
        foreach ((Address address, (string role, string process)) in _roles)
        {
            string title = role == "s3" ? S3 : "Gateway";
            names[address] = _roles.Values.Count(other => other.Role == role) > 1 ? $"{title} ({process})" : title;
        }

        return names.ToImmutableDictionary();
    }
}
