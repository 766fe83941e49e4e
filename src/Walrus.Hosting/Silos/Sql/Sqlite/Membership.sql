-- Where the processes of a cluster find each other. A change of its members raises its version in the same statement.
CREATE TABLE IF NOT EXISTS cluster
(
    cluster_id TEXT    NOT NULL PRIMARY KEY,
    version    INTEGER NOT NULL
) WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS silo
(
    cluster_id    TEXT    NOT NULL REFERENCES cluster,
    address       TEXT    NOT NULL,
    port          INTEGER NOT NULL,
    generation    INTEGER NOT NULL,
    name          TEXT    NOT NULL,
    host_name     TEXT    NOT NULL,
    status        INTEGER NOT NULL,
    proxy_port    INTEGER,
    suspect_times TEXT,
    start_time    TEXT    NOT NULL,
    alive_time    TEXT    NOT NULL,
    PRIMARY KEY (cluster_id, address, port, generation)
) WITHOUT ROWID;

CREATE TRIGGER IF NOT EXISTS silo_joined AFTER INSERT ON silo
BEGIN
    UPDATE cluster SET version = version + 1 WHERE cluster_id = new.cluster_id;
END;

-- A heartbeat sets no status and does not change the membership.
CREATE TRIGGER IF NOT EXISTS silo_changed AFTER UPDATE OF status ON silo
BEGIN
    UPDATE cluster SET version = version + 1 WHERE cluster_id = new.cluster_id;
END;
