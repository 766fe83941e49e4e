using System.Collections.Frozen;
using Orleans.Serialization;
using Walrus.Ledger.Founding;
using Walrus.Runtime.Accounts;
using Walrus.Runtime.Challenges;
using Walrus.Runtime.Checkpoints;
using Walrus.Runtime.Http;
using Walrus.Runtime.Replication;
using Walrus.Runtime.Replication.Following;
using Walrus.Runtime.Replication.History;
using Walrus.Runtime.Replication.Replica;
using Walrus.Storage.Postgres.Clusters;
using Walrus.Storage.Postgres.Journals;
using Walrus.Storage.Slivers.Index;

namespace Walrus.Grains;

/// <summary>
/// Sends exceptions between silos under the names that release 1.6 uses, so that both releases can catch them during a rolling upgrade.
/// Orleans identifies an exception by its namespace, name and assembly.
/// </summary>
internal sealed class ReleasedExceptionNames : ITypeConverter
{
    private static readonly FrozenDictionary<Type, string> Names = FrozenDictionary.Create(
        Name<LedgerBehindException>("Grains.Ledger"),
        Name<LedgerHaltedException>("Grains.Ledger"),
        Name<LedgerRefusedException>("Grains.Ledger"),
        Name<LedgerSilentException>("Grains.Ledger"),
        Name<LedgerPastException>("Grains.Ledger"),
        Name<LedgerForkedException>("Grains.Ledger"),
        Name<WrongNetworkException>("Grains.Ledger"),
        Name<EventsNotKeptException>("Grains.Ledger"),
        Name<EventsUnreadableException>("Grains.Ledger"),
        Name<ReadsPausedException>("Grains.Challenges"),
        Name<ProofUnavailableException>("Grains.Checkpoints"),
        Name<BlobNotPermanentException>("Grains.Checkpoints"),
        Name<RefusalException>("Http", "Http"),
        Name<KeyMissingException>("Client.Founding", "Ledger"),
        Name<IndexFailedException>("Storage.Slivers.Index", "Storage.Embedded"),
        Name<ClusterException>("Storage.Clusters", "Storage.Postgres"),
        Name<SharedSessionException>("Storage.Journals", "Storage.Postgres"));

    private static readonly FrozenDictionary<string, Type> Types =
        Names.ToFrozenDictionary(static pair => pair.Value, static pair => pair.Key);

    public bool TryFormat(Type type, out string formatted) => Names.TryGetValue(type, out formatted!);

    public bool TryParse(string formatted, out Type type) => Types.TryGetValue(formatted, out type!);

    private static KeyValuePair<Type, string> Name<T>(string space, string assembly = "Grains") =>
        new(typeof(T), $"Walrus.{space}.{typeof(T).Name},Walrus.{assembly}");
}
