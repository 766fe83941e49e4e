using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Walrus.Client.Auditing;

namespace Walrus.Client.Json;

/// <summary>
/// Serializes the fixed JSON bodies of gateways and storage nodes. Each body is a record in this folder, from which its OpenAPI schema is
/// derived. Writers send every member, including nulls. Readers ignore unknown members and require non-nullable members. The attributes
/// below mark exceptions.
/// </summary>
internal static class ApiJson
{
    private static readonly JsonSerializerOptions Reading = Create(ConfigureReading);

    public static JsonSerializerOptions Writing { get; } = Create(ConfigureWriting);

    public static void Write(Utf8JsonWriter json, object body) => JsonSerializer.Serialize(json, body, Writing.GetTypeInfo(body.GetType()));

    /// <exception cref="FormatException">A member is missing or malformed.</exception>
    public static T Read<T>(JsonElement json) where T : class
    {
        try
        {
            return json.Deserialize(Reading.GetTypeInfo<T>()) ?? throw new FormatException("Expected an object, not null.");
        }
        catch (JsonException exception)
        {
            // The serializer's own messages name internal types, so they are replaced with messages that are meant for users.
            throw MissingNames(json, typeof(T)).FirstOrDefault() is { } name
                ? Missing(name)
                : new FormatException($"'{exception.Path}' is malformed.", exception);
        }
    }

    /// <summary>Gets an attribute of the record's constructor parameter for this member.</summary>
    public static T? Attribute<T>(this JsonPropertyInfo member) where T : Attribute =>
        member.AssociatedParameter?.AttributeProvider?.GetCustomAttributes(typeof(T), inherit: false) is [T found] ? found : null;

    public static FormatException Missing(string name) => new($"'{name}' is missing.");

    private static IEnumerable<string> MissingNames(JsonElement json, Type type) => (json.ValueKind, Reading.GetTypeInfo(type)) switch
    {
        (JsonValueKind.Array, { ElementType: { } element }) => json.EnumerateArray().SelectMany(item => MissingNames(item, element)),
        (JsonValueKind.Object, var info) => info.Properties.SelectMany(member =>
            json.TryGetProperty(member.Name, out JsonElement value) ? MissingNames(value, member.PropertyType)
                : member.IsRequired ? [member.Name] : []),
        _ => [],
    };

    private static JsonSerializerOptions Create(Action<JsonTypeInfo> configure)
    {
        JsonSerializerOptions options =
            new(ApiJsonContext.Default.Options) { TypeInfoResolver = ApiJsonContext.Default.WithAddedModifier(configure) };
        // Only read-only options cache their metadata.
        options.MakeReadOnly();
        return options;
    }

    private static void ConfigureWriting(JsonTypeInfo type)
    {
        bool isUnion = type.Type.IsDefined(typeof(UnionAttribute), inherit: false);
        foreach (JsonPropertyInfo member in type.Properties.Where(member => isUnion || member.Attribute<OmitNullAttribute>() is not null))
            member.ShouldSerialize = static (_, value) => value is not null;
    }

    private static void ConfigureReading(JsonTypeInfo type)
    {
        if (type.Kind == JsonTypeInfoKind.Enumerable)
            type.OnDeserialized = RejectNullItems;
        foreach (JsonPropertyInfo member in type.Properties)
        {
            // The serializer needs a member for every constructor parameter. To skip a member, give it a name that no response contains.
            if (member.Attribute<UnreadAttribute>() is not null)
                member.Name = $"({member.Name})";
            else if (!member.IsSetNullable)
                member.IsRequired = true;
        }
    }

    private static void RejectNullItems(object list)
    {
        if (list is object?[] items && Array.IndexOf(items, null) >= 0)
            throw new JsonException("A list holds null.");
    }
}

/// <summary>The member is left out when it is null.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class OmitNullAttribute : Attribute;

/// <summary>The member is always sent. It is nullable because some readers accept a response without it.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class AlwaysSentAttribute : Attribute;

/// <summary>Readers do not need the member, so they skip its value and leave it at its default.</summary>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class UnreadAttribute : Attribute;

/// <summary>The object has exactly one of its members.</summary>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class UnionAttribute : Attribute
{
    /// <summary>A case without fields, which is sent as this string instead of an object.</summary>
    public string? OrText { get; set; }
}

/// <summary>JSON Schema keywords that cannot be derived from the type.</summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Class)]
internal sealed class KeywordsAttribute(string json) : Attribute
{
    public const string Hash = """{"pattern":"^0x[0-9a-f]{64}$","description":"0x and 64 hexadecimal digits."}""";
    public const string Time = """{"format":"date-time"}""";

    public string Json => json;
}

/// <summary>A 64-bit number as a decimal string, which JavaScript reads without loss (interfaces 2).</summary>
internal sealed record Amount(ulong Value)
{
    public static implicit operator Amount(ulong value) => new(value);

    public static implicit operator ulong(Amount amount) => amount.Value;

    /// <exception cref="FormatException">The string is not an unsigned 64-bit integer.</exception>
    public static Amount Parse(string text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong value)
            ? value
            : throw new FormatException("Expected an amount.");

    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}

internal sealed class AmountConverter() : TextConverter<Amount>(Amount.Parse, static amount => amount.ToString());

[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    Converters = [typeof(AmountConverter)])]
[JsonSerializable(typeof(LedgerInfoBody))]
[JsonSerializable(typeof(AccountBody))]
[JsonSerializable(typeof(StorageReservationBody))]
[JsonSerializable(typeof(SharedBlobBody))]
[JsonSerializable(typeof(EventPageBody))]
[JsonSerializable(typeof(EffectsBody))]
[JsonSerializable(typeof(BlockBody))]
[JsonSerializable(typeof(ReceiptSearchBody))]
[JsonSerializable(typeof(ProofBody))]
[JsonSerializable(typeof(CheckpointBody))]
[JsonSerializable(typeof(HandoverBody))]
[JsonSerializable(typeof(GenesisBody))]
[JsonSerializable(typeof(ReadTermsBody))]
[JsonSerializable(typeof(QuiltStoreResultBody))]
[JsonSerializable(typeof(RelayedBlobBody))]
[JsonSerializable(typeof(ProblemBody))]
[JsonSerializable(typeof(NodeListBody))]
[JsonSerializable(typeof(RehearsalBody))]
[JsonSerializable(typeof(ClockBody))]
[JsonSerializable(typeof(FaucetBody))]
[JsonSerializable(typeof(BlobStatusBody))]
[JsonSerializable(typeof(HealthInfoBody))]
[JsonSerializable(typeof(NetworkStatusBody))]
[JsonSerializable(typeof(HistoryBody))]
[JsonSerializable(typeof(SavedIncidents))]
[JsonSerializable(typeof(NoticeBookBody))]
[JsonSerializable(typeof(MessageBody))]
[JsonSerializable(typeof(StakingBody))]
[JsonSerializable(typeof(StakePageBody))]
[JsonSerializable(typeof(YieldsBody))]
[JsonSerializable(typeof(ProposalsBody))]
[JsonSerializable(typeof(EvmProofBody))]
[JsonSerializable(typeof(EvmReadProofBody))]
[JsonSerializable(typeof(ConsensusBody))]
[JsonSerializable(typeof(QuiltPatchBody[]))]
[JsonSerializable(typeof(HoldingsBody))]
[JsonSerializable(typeof(ObjectPageBody))]
[JsonSerializable(typeof(OriginBody))]
[JsonSerializable(typeof(BlockedCollectionBody))]
[JsonSerializable(typeof(ListingBody))]
[JsonSerializable(typeof(KeeperBody))]
[JsonSerializable(typeof(KeeperQuoteBody))]
[JsonSerializable(typeof(KeeperEndowmentBody))]
[JsonSerializable(typeof(KeeperOrderBody))]
internal sealed partial class ApiJsonContext : JsonSerializerContext;
