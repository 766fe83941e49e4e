using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Json.Schema;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Walrus.Runtime.Http.OpenApi;

namespace Walrus.Network.Support.Gateway.Documents;

/// <summary>Validates responses against an OpenAPI document, and tracks which of the documented responses have been seen.</summary>
internal sealed class ApiContract(JsonNode document)
{
    private const string Reference = "#/components/schemas/";

    // The URI under which the schema evaluator finds the document's schemas.
    private const string Schemas = "https://document.test/schemas";

    private readonly EvaluationOptions _strict = Register(document["components"]!["schemas"]!);
    private readonly ConcurrentDictionary<string, JsonSchema> _compiled = [];
    private readonly HashSet<string> _seen = [];
    private readonly List<string> _faults = [];

    public ApiContract(ApiDocument document) : this(JsonNode.Parse(document.ToUtf8())!)
    {
    }

    /// <summary>The mismatches between the responses and the document.</summary>
    public IReadOnlyList<string> Found => _faults;

    /// <summary>The documented responses that have not been seen yet, such as <c>readBlob 404</c>.</summary>
    public IEnumerable<string> Unseen => Operations
        .SelectMany(static operation => operation.Answers.Select(answer => $"{operation.Id} {answer.Key}"))
        .Where(answer => !_seen.Contains(answer));

    /// <summary>The document's operations, such as <c>GET /v1/health</c>, in sorted order.</summary>
    public IEnumerable<string> Calls => Operations.Select(
        static operation => $"{operation.Method.ToUpperInvariant()} {string.Join('/', operation.Path)}").Order(StringComparer.Ordinal);

    /// <summary>The parameters whose example does not match their schema.</summary>
    public IEnumerable<string> WrongExamples => Operations.SelectMany(operation => operation.Parameters
        .Where(parameter => parameter["examples"] is { } examples && Faults(parameter["schema"]!, examples["example"]!["value"]).Any())
        .Select(parameter => $"{operation.Id} {parameter["name"]}"));

    /// <summary>
    /// Returns the mapped operations, except for the routes common to all of the product's servers and the API page's assets.
    /// </summary>
    public static IEnumerable<string> CallsOf(IEnumerable<Endpoint> routes) => routes.OfType<RouteEndpoint>()
        .Where(static route => route.RoutePattern.RawText is { } path
            && (path == "/status"
                || (path.StartsWith("/v1", StringComparison.Ordinal) && !path.StartsWith("/v1/api/", StringComparison.Ordinal))))
        // A file name is a catch-all parameter, which OpenAPI cannot express.
        .SelectMany(static route => route.Metadata.GetMetadata<HttpMethodMetadata>()!.HttpMethods.Select(method =>
            $"{method} {route.RoutePattern.RawText}".Replace("{**file}", "{quilt_id}/{identifier}", StringComparison.Ordinal)
                .Replace("**", "", StringComparison.Ordinal)))
        .Order(StringComparer.Ordinal);

    /// <summary>Returns the parameters that the API page includes in an operation's sample request.</summary>
    public IEnumerable<string> SampleOf(string id) => Operations.Single(operation => operation.Id == id).Parameters
        .Where(static parameter => parameter["examples"]?["example"] is { } example && example["x-disabled"] is null)
        .Select(static parameter => (string)parameter["name"]!);

    private IEnumerable<Operation> Operations => document["paths"]!.AsObject()
        .SelectMany(static path => path.Value!.AsObject().Select(method => new Operation(method.Key, path.Key.Split('/'), method.Value!)));

    /// <summary>Returns whether the document describes this operation.</summary>
    public bool Knows(HttpMethod method, string path) => Find(method, path) is not null;

    /// <summary>Records a mismatch unless the response has the given status and the documented headers, content type and body.</summary>
    public async Task CheckAsync(int status, HttpResponseMessage answer)
    {
        HttpRequestMessage request = answer.RequestMessage!;
        Operation operation = Find(request.Method, PathOf(request.RequestUri!))
            ?? throw new InvalidOperationException($"The document has no {request.Method} {request.RequestUri}.");
        _seen.Add($"{operation.Id} {(int)answer.StatusCode}");
        if (status != (int)answer.StatusCode)
            _faults.Add($"{operation.Id} {(int)answer.StatusCode}: the status should be {status}\n"
                + $"{request.Method} {request.RequestUri!.PathAndQuery}");
        else if (await FindFaultsAsync(answer) is { } faults)
            _faults.Add(faults);
    }

    /// <summary>Fails the test unless the response matches the document. Responses to undocumented operations are not checked.</summary>
    public async Task RequireAsync(HttpResponseMessage answer)
    {
        if (!IsOfWebServer(answer) && await FindFaultsAsync(answer) is { } faults)
            Assert.Fail(faults);
    }

    /// <summary>Returns whether the web server itself rejected a malformed request. Such responses have no body.</summary>
    private static bool IsOfWebServer(HttpResponseMessage answer) =>
        answer.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.RequestUriTooLong or HttpStatusCode.RequestHeaderFieldsTooLarge
        && answer.Content.Headers.ContentLength == 0;

    /// <summary>Describes how a response differs from the document. Returns null if it matches or the operation is undocumented.</summary>
    private async Task<string?> FindFaultsAsync(HttpResponseMessage answer)
    {
        HttpRequestMessage request = answer.RequestMessage!;
        if (Find(request.Method, PathOf(request.RequestUri!)) is not { } operation)
            return null;
        // Read only JSON bodies, because other bodies may be large or endless.
        byte[] json = IsJson(answer.Content.Headers.ContentType)
            ? await answer.Content.ReadAsByteArrayAsync(TestContext.Current.CancellationToken)
            : [];
        string[] faults = operation.Answers[$"{(int)answer.StatusCode}"] is { } promised
            ? [.. HeaderFaults(promised["headers"], answer), .. BodyFaults(promised["content"], answer, json)]
            : ["the document does not have this status"];
        return faults.Length == 0 ? null
            : $"{operation.Id} {(int)answer.StatusCode}: {string.Join("; ", faults)}\n"
                + $"{request.Method} {request.RequestUri!.PathAndQuery}\n{Encoding.UTF8.GetString(json)}";
    }

    private static IEnumerable<string> HeaderFaults(JsonNode? promised, HttpResponseMessage answer)
    {
        foreach ((string name, JsonNode? header) in promised?.AsObject() ?? [])
        {
            bool isThere = answer.Headers.NonValidated.TryGetValues(name, out HeaderStringValues values)
                || answer.Content.Headers.NonValidated.TryGetValues(name, out values);
            if (!isThere && header!["required"] is not null)
                yield return $"{name} is missing";
            if (isThere && (string?)header!["schema"]!["type"] == "integer"
                && !ulong.TryParse(values.ToString(), NumberStyles.None, CultureInfo.InvariantCulture, out _))
                yield return $"{name} is not a number: {values}";
        }
    }

    private IEnumerable<string> BodyFaults(JsonNode? promised, HttpResponseMessage answer, byte[] json)
    {
        HttpContentHeaders headers = answer.Content.Headers;
        if (promised is null)
            return headers.ContentLength is null or 0 || answer.RequestMessage!.Method == HttpMethod.Head
                ? []
                : ["the document promises no body"];
        if (promised[headers.ContentType?.MediaType ?? ""] is { } content)
            return IsJson(headers.ContentType) ? Faults(content["schema"]!, JsonNode.Parse(json)) : [];
        return promised["*/*"] is not null ? [] : [$"the document does not have the content type '{headers.ContentType}'"];
    }

    private static bool IsJson(MediaTypeHeaderValue? type) => type?.MediaType?.EndsWith("json", StringComparison.Ordinal) == true;

    /// <summary>Returns the errors from validating a value against a schema, which may reference the document's schemas.</summary>
    public IEnumerable<string> Faults(JsonNode schema, JsonNode? value)
    {
        JsonSchema compiled = _compiled.GetOrAdd(schema.ToJsonString(), _ => Compile(schema));
        return compiled.Evaluate(value, _strict) is { IsValid: false } results ? Explain(results) : [];
    }

    private JsonSchema Compile(JsonNode schema) =>
        JsonSchema.FromText(Close(schema.DeepClone()).ToJsonString().Replace(Reference, $"{Schemas}#/$defs/", StringComparison.Ordinal));

    private static EvaluationOptions Register(JsonNode schemas)
    {
        JsonObject all = new() { ["$id"] = Schemas, ["$defs"] = Close(schemas.DeepClone()) };
        EvaluationOptions options = new() { OutputFormat = OutputFormat.List, RequireFormatValidation = true };
        options.SchemaRegistry.Register(JsonSchema.FromText(all.ToJsonString().Replace(Reference, "#/$defs/", StringComparison.Ordinal)));
        return options;
    }

    private static IEnumerable<string> Explain(EvaluationResults results) => results.Details
        .Where(static detail => detail.HasErrors)
        .SelectMany(static detail => detail.Errors!.Select(error => $"{detail.InstanceLocation} {error.Value}"));

    /// <summary>
    /// Disallows additional properties. Clients must tolerate new fields, but these tests treat an undocumented field as an error.
    /// </summary>
    private static JsonNode Close(JsonNode schema)
    {
        if (schema is JsonObject members)
        {
            foreach (JsonNode? member in members.Select(static member => member.Value).ToArray())
                _ = member is null ? null : Close(member);
            if (members.ContainsKey("properties") && !members.ContainsKey("additionalProperties"))
                members["additionalProperties"] = false;
        }
        else if (schema is JsonArray items)
        {
            foreach (JsonNode? item in items)
                _ = item is null ? null : Close(item);
        }

        return schema;
    }

    /// <summary>Returns a request's path, and converts an upload's query address to its route.</summary>
    private static string PathOf(Uri request) =>
        request.Query.StartsWith("?upload=", StringComparison.Ordinal)
            ? $"/v1/uploads/{request.Query.Split('=')[1]}"
            : request.AbsolutePath;

    /// <summary>Finds the matching operation that has the fewest path parameters.</summary>
    private Operation? Find(HttpMethod method, string path) => Operations
        .Where(operation => operation.Method.Equals(method.Method, StringComparison.OrdinalIgnoreCase) && operation.Fits(path.Split('/')))
        .MinBy(static operation => operation.Path.Count(IsVariable));

    private static bool IsVariable(string segment) => segment.StartsWith('{');

    private sealed record Operation(string Method, string[] Path, JsonNode Description)
    {
        public string Id => (string)Description["operationId"]!;

        public IEnumerable<JsonNode> Parameters => Description["parameters"]?.AsArray().Select(static parameter => parameter!) ?? [];

        public JsonObject Answers => Description["responses"]!.AsObject();

        public bool Fits(string[] path) =>
            (path.Length == Path.Length || (path.Length > Path.Length && Path[^1] is "{identifier}" or "{path}"))
            && path.Zip(Path).All(static pair => IsVariable(pair.Second) || pair.First == pair.Second);
    }
}
