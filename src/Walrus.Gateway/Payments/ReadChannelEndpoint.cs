using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Payments;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.Payments;

/// <summary><c>GET /v1/read-channels/{reader}</c>: what reading costs here, and where a reader's channel to this gateway stands.</summary>
internal sealed class ReadChannelEndpoint(ReadPayments payments)
{
    public void Map(IEndpointRouteBuilder routes) => routes.MapMethods("/v1/read-channels/{reader}", [HttpMethods.Get, HttpMethods.Head], Refusals.Guard(AnswerAsync));

    private async Task AnswerAsync(HttpContext http)
    {
        PaymentTerms terms = await payments.TermsForAsync(http.Address("reader"), http.RequestAborted);
        await http.JsonAsync(json => Write(json, terms));
    }

    private static void Write(Utf8JsonWriter json, PaymentTerms terms)
    {
        json.WriteStartObject();
        json.WriteString("gateway", terms.Gateway.ToString());
        json.WriteString("readPricePerMib", Text(terms.PricePerMib));
        json.WriteNumber("leastExpiry", terms.LeastExpiry.Value);
        if (terms.Channel is { } channel)
            Write(json, channel);
        else
            json.WriteNull("channel");
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, ChannelTerms channel)
    {
        json.WriteStartObject("channel");
        json.WriteString("id", channel.Channel.ToString());
        json.WriteString("balance", Text(channel.Balance));
        json.WriteString("settledBytes", Text(channel.SettledBytes));
        json.WriteString("coveredBytes", Text(channel.CoveredBytes));
        json.WriteString("deliveredBytes", Text(channel.DeliveredBytes));
        if (channel.WithdrawableFrom is { } from)
            json.WriteNumber("withdrawableFrom", from.Value);
        else
            json.WriteNull("withdrawableFrom");
        json.WriteEndObject();
    }

    private static string Text(ulong amount) => amount.ToString(CultureInfo.InvariantCulture);
}
