using Microsoft.Extensions.DependencyInjection;
using Walrus.Core.Identifiers;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Operations.Jobs;

namespace Walrus.Gateway.Payments;

/// <summary>Registers the services that let a gateway charge for reads.</summary>
internal static class ReadPaymentServices
{
    /// <summary>
    /// Adds read payments, which are paid to the gateway's account (<see cref="ProcessAccount"/>). Call this before adding the gateway's
    /// listener, so that all reads have finished when the last batch is settled.
    /// </summary>
    public static IServiceCollection AddReadPayments(this IServiceCollection services, IVoucherStore vouchers, SettlementOptions options)
    {
        services.AddSingleton(options);
        services.AddSingleton(provider => ActivatorUtilities.CreateInstance<ReaderAccounts>(provider, AccountOf(provider), vouchers));
        services.AddSingleton(static provider => ActivatorUtilities.CreateInstance<ReadSettlement>(
            provider, provider.GetRequiredService<AccountSubmitters>().For(provider.GetRequiredService<ProcessAccount>().Account)));
        services.AddJob<ReadSettler>();
        services.AddSingleton(static provider => ActivatorUtilities.CreateInstance<ReadPayments>(provider, AccountOf(provider)));
        return services;
    }

    private static Address AccountOf(IServiceProvider provider) => provider.GetRequiredService<ProcessAccount>().Account.Address;
}
