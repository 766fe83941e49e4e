namespace Walrus.S3.Catalog;

/// <summary>
/// A summary table that groups another table's rows by one column, and stores each group's row count and the sum of a second column.
/// Triggers maintain it, and it is recounted together with <see cref="UsageTable"/>.
/// </summary>
internal sealed record CounterTable(string Name, string Source, string Key, string Sum)
{
    /// <summary>The counters that release 1.2 added.</summary>
    public static readonly IReadOnlyList<CounterTable> OfObjects =
    [
        new("object_usage", "object", "bucket", "size"),
        new("version_usage", "object_version", "bucket", "size"),
        new("held_usage", "blob", "touched", "units")
        {
            Counts = static row => $"{row}.live = 0 AND {row}.state = 0 AND {row}.released = 0 AND {row}.size > 0",
        },
    ];

    /// <summary>Counts each bucket's files that wait to be packed. Release 1.5 added it.</summary>
    public static readonly CounterTable Waiting = new("waiting_usage", "extent", "bucket", "length")
    {
        Counts = static row => $"{row}.blob IS NULL",
    };

    public static readonly IReadOnlyList<CounterTable> All = [.. OfObjects, Waiting];

    public string Recount => $"""
        DELETE FROM {Name};
        INSERT INTO {Name} SELECT {Key}, count(*), sum({Sum}) FROM {Source} WHERE {Counts(Source)} GROUP BY {Key}
        """;

    /// <summary>The condition under which the row with this alias is counted.</summary>
    private Func<string, string> Counts { get; init; } = static _ => "1 = 1";

    public string Create(ISqlEngine engine) => $"""
        CREATE TABLE {Name} ({Key} bigint PRIMARY KEY, items bigint NOT NULL, total bigint NOT NULL);
        {CreateTrigger(engine, "INSERT", "NEW", sign: 1)};
        {CreateTrigger(engine, "UPDATE", "NEW", sign: 1)};
        {CreateTrigger(engine, "UPDATE", "OLD", sign: -1)};
        {CreateTrigger(engine, "DELETE", "OLD", sign: -1)}
        """;

    /// <summary>
    /// Builds a trigger that updates the counters. Triggers fire in no particular order, so a count may be briefly negative.
    /// </summary>
    private string CreateTrigger(ISqlEngine engine, string change, string row, int sign)
    {
        string add = $"""
            INSERT INTO {Name} VALUES ({row}.{Key}, {sign}, {sign} * {row}.{Sum})
            ON CONFLICT ({Key}) DO UPDATE SET items = {Name}.items + excluded.items, total = {Name}.total + excluded.total;
            DELETE FROM {Name} WHERE {Key} = {row}.{Key} AND items = 0 AND total = 0;
            """;
        return engine.CreateTrigger($"{Name}_{change}_{row}", $"{change} ON {Source}", Counts(row), add);
    }
}
