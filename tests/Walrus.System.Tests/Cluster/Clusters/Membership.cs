namespace Walrus.System.Tests.Cluster.Clusters;

/// <summary>The store for a cluster's membership table. With PostgreSQL or Redis, the ledger's journal is in PostgreSQL.</summary>
public enum Membership
{
    /// <summary>The PostgreSQL database that also holds the journal.</summary>
    Postgres,

    /// <summary>A Redis server.</summary>
    Redis,

    /// <summary>A SQLite file. All processes run on one machine and also share a local journal folder.</summary>
    Sqlite,
}
