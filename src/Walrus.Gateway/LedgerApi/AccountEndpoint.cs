using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Http;
using Walrus.Ledger;
using Walrus.Ledger.Accounts;
using Walrus.Ledger.Objects;

namespace Walrus.Gateway.LedgerApi;

/// <summary><c>GET /v1/ledger/accounts/{address}</c>: balance, nonce, and a page of the objects that the account owns.</summary>
internal sealed class AccountEndpoint(LedgerReads reads)
{
    private const uint DefaultLimit = 100;

    public void Map(IEndpointRouteBuilder routes) => reads.Map(routes, "/v1/ledger/accounts/{address}", AnswerAsync);

    private Task AnswerAsync(HttpContext http, QueryReader query)
    {
        Address address = http.Address("address");
        ObjectId? after = query.Text("after") is not { } text ? null
            : ObjectId.TryParse(text, out ObjectId id) ? id
            : throw RefusalException.Malformed("'after' must be an object id");
        int limit = query.Limit(DefaultLimit);
        return reads.AnswerAsync(
            http,
            // Who was given objects and never WAL has no account of coins.
            machine => machine.FindAccount(address) ?? (machine.OwnedObjects(address).Any() ? new Account(Balance: 0, Nonce: 0) : null),
            (json, account, machine) => Write(json, account, address, [.. machine.OwnedObjects(address, after).Take(limit + 1)], limit, machine),
            Refusals.Ledger(ErrorStatus.NotFound, "ACCOUNT_NOT_FOUND", $"nothing was ever sent to account {address}"));
    }

    private static void Write(Utf8JsonWriter json, Account account, Address address, List<ObjectId> page, int limit, LedgerMachine machine)
    {
        json.WriteStartObject();
        json.WriteString("address", address.ToString());
        json.WriteString("balance", LedgerText.Amount(account.Balance));
        json.WriteNumber("nonce", account.Nonce);
        json.WriteStartArray("objects");
        foreach (ObjectId id in page.Take(limit))
        {
            if (machine.FindObject(id) is not { } item)
                continue;
            json.WriteStartObject();
            json.WriteString("id", id.ToString());
            json.WriteString("type", ObjectJson.TypeOf(item.GetType()));
            if (item is BlobObject blob)
                json.WriteString("blobId", blob.BlobId.ToString());
            json.WriteEndObject();
        }

        json.WriteEndArray();
        // Where the next page begins: behind the last of this one.
        if (page.Count > limit)
            json.WriteString("after", page[limit - 1].ToString());
        else
            json.WriteNull("after");
        json.WriteEndObject();
    }
}
