using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Errors;
using Walrus.Ledger.Transactions;
using Walrus.Runtime.Accounts;

namespace Walrus.Dashboard.Development;

/// <summary>Spends the development account's WAL. Each method returns an error message, or null on success.</summary>
/// <param name="account">The development account, or null if this process does not have its key.</param>
internal sealed class DevelopmentFunds(Ed25519Account? account, AccountSubmitters submitters)
{
    public bool IsAvailable => account is not null;

    public Task<string?> GiveAsync(Address recipient, ulong frost) => TryAsync(new TransferWal(recipient, frost));

    public Task<string?> SubsidizeAsync(ulong frost, uint epochs) => TryAsync(new AddSubsidy(frost, epochs));

    private async Task<string?> TryAsync(Command command)
    {
        if (account is null)
            return "This process has no gateway, so it lacks the development account.";
        try
        {
            await submitters.For(account).SubmitAsync(new TransactionBuilder().Add(command));
            return null;
        }
        catch (LedgerRefusedException ex) when (ex.Reason == Reason.EInsufficientBalance)
        {
            return "The development account does not have that much WAL.";
        }
        catch (Exception ex) when (ex is LedgerRefusedException or LedgerSilentException)
        {
            return ex.Message;
        }
    }
}
