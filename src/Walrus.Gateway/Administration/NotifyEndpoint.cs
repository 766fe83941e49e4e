using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Gateway.Development;
using Walrus.Gateway.Http;
using Walrus.Runtime.Operations.Notifying;

namespace Walrus.Gateway.Administration;

/// <summary>The route behind <c>walrus notify-test</c>. The server sends the message, which tests its URL and its network.</summary>
internal sealed class NotifyEndpoint(MessageSender? sender, AdminToken? token)
{
    public void Map(IEndpointRouteBuilder routes) =>
        routes.MapPost("/admin/v1/notify-test", Refusals.Guard(AnswerAsync, ErrorDomains.Daemon));

    private async Task AnswerAsync(HttpContext http)
    {
        if (!await OwnerOrAdmin.AdmitAsync(http, token))
            return;
        if (sender is null)
            await http.ErrorAsync(ErrorStatus.FailedPrecondition, "NO_NOTIFY_URL", "the gateway was started without --notify-url");
        else if ((await sender.SendTestAsync(http.RequestAborted)).Cause is { } cause)
            await http.ErrorAsync(ErrorStatus.FailedPrecondition, "MESSAGE_NOT_ACCEPTED", cause);
        else
            await NodeControlResponses.DoneAsync(http);
    }
}
