using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Client.Http;
using Walrus.Core.Identifiers;
using Walrus.Gateway.Http;

namespace Walrus.Gateway.LedgerApi;

/// <summary><c>GET /v1/ledger/objects/{id}</c>: a blob with its attributes, a storage resource, a stake, a storage node ….</summary>
internal sealed class ObjectEndpoint(LedgerReads reads)
{
    public void Map(IEndpointRouteBuilder routes) => reads.Map(routes, "/v1/ledger/objects/{id}", AnswerAsync);

    private Task AnswerAsync(HttpContext http, QueryReader query)
    {
        ObjectId id = http.ObjectId("id");
        return reads.AnswerAsync(
            http,
            machine => (object?)machine.FindObject(id) ?? machine.FindNode(id),
            static (json, item, _) => ObjectJson.Write(json, item),
            Refusals.Ledger(ErrorStatus.NotFound, "OBJECT_NOT_FOUND", $"there is no object {id}: never, deleted, or wrapped in another"));
    }
}
