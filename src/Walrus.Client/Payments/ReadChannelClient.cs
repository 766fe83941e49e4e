using Walrus.Client.Json;
using Walrus.Client.Ledger;
using Walrus.Core.Identifiers;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Commands;
using Walrus.Ledger.Events;
using Walrus.Ledger.Transactions;

namespace Walrus.Client.Payments;

/// <summary>Opens, queries and closes a reader's payment channel to one gateway.</summary>
internal sealed class ReadChannelClient
{
    private readonly LedgerClient _ledger;
    private readonly AccountClient _account;
    private readonly Address _reader;

    /// <summary>
    /// Creates a client for <paramref name="reader"/> and the gateway at the base address of <paramref name="http"/>. The caller disposes
    /// both.
    /// </summary>
    public ReadChannelClient(HttpClient http, Ed25519Account reader) : this(http, reader, keepsReserve: false) { }

    internal ReadChannelClient(HttpClient http, Ed25519Account reader, bool keepsReserve)
    {
        ArgumentNullException.ThrowIfNull(reader);
        _ledger = new LedgerClient(http);
        _account = new AccountClient(_ledger, reader) { KeepsReserve = keepsReserve };
        _reader = reader.Address;
    }

    /// <summary>Gets the gateway's terms and the state of the channel.</summary>
    /// <exception cref="LedgerApiException">The gateway is unreachable or rejected the request. Every method can throw this.</exception>
    public Task<PaymentTerms> GetTermsAsync(CancellationToken cancellation = default) =>
        _ledger.GetJsonAsync($"/v1/read-channels/{_reader}", ReadTermsBody.Read, cancellation);

    /// <summary>Deposits funds into the channel, opening it if necessary.</summary>
    /// <exception cref="TransactionAbortedException">
    /// The balance is too low, or the channel is closing. Every method that submits a transaction can throw this.
    /// </exception>
    public async Task<TransactionEffects> DepositAsync(ulong amount, CancellationToken cancellation = default) =>
        await SubmitAsync(gateway => new DepositForReads(gateway, amount), cancellation).ConfigureAwait(false);

    /// <summary>Starts to close the channel, and returns the first epoch in which the balance can be withdrawn.</summary>
    public async Task<Epoch> CloseAsync(CancellationToken cancellation = default)
    {
        TransactionEffects effects = await SubmitAsync(static gateway => new CloseReadChannel(gateway), cancellation).ConfigureAwait(false);
        return effects.Events.Select(static item => item.Body).OfType<ReadChannelClosing>().Single().WithdrawableFrom;
    }

    /// <summary>Withdraws the balance and returns the amount in FROST.</summary>
    public async Task<ulong> WithdrawAsync(CancellationToken cancellation = default)
    {
        TransactionEffects effects =
            await SubmitAsync(static gateway => new WithdrawReadBalance(gateway), cancellation).ConfigureAwait(false);
        return effects.Events.Select(static item => item.Body).OfType<ReadChannelClosed>().Single().Amount;
    }

    internal async Task<Bytes32> GetNetworkAsync(CancellationToken cancellationToken) =>
        (await _ledger.GetInfoAsync(cancellationToken).ConfigureAwait(false)).NetworkId;

    private async Task<TransactionEffects> SubmitAsync(Func<Address, Command> command, CancellationToken cancellationToken)
    {
        PaymentTerms terms = await GetTermsAsync(cancellationToken).ConfigureAwait(false);
        return await _account.SubmitAsync(new TransactionBuilder().Add(command(terms.Gateway)), cancellationToken).ConfigureAwait(false);
    }
}
