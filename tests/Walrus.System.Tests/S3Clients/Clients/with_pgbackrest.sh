# shellcheck shell=bash
# Archives a PostgreSQL cluster to $BUCKET with pgBackRest, and restores it. The cluster listens only on a socket in its own folder.
cluster=$HOME/cluster
programs=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort --version-sort | tail -1)
port=5432
trap stop_postgres EXIT

# Takes a full backup of 100 MB, and then archives 300 WAL segments with 360 KB each.
back_up() {
  create_cluster
  start_postgres
  sql 'CREATE EXTENSION pgcrypto' 'CREATE TABLE events (payload bytea)' "$(insertion 100000)"
  stop_postgres

  echo "archive_mode = on
        archive_command = 'pgbackrest --config $cluster/pgbackrest.conf --stanza main archive-push %p'" >>"$cluster/data/postgresql.conf"
  start_postgres
  backrest stanza-create
  backrest backup --type full --start-fast
  local statements=()
  for _ in {1..300}; do statements+=("$(insertion 330)" 'SELECT pg_switch_wal()'); done
  sql "${statements[@]}" >/dev/null
  backrest check
  fingerprint >expected
  stop_postgres
}

verify_and_restore() {
  # The command exits with 0 even if it finds damage, so its report is checked.
  backrest verify --output text --verbose | tee report
  grep 'status: ok' report
  grep 'status: valid' report

  # A promotion returns once the standby has replayed the whole archive.
  rm -r "$cluster/data"
  backrest restore --archive-mode off --type standby
  start_postgres
  as_owner "$programs/pg_ctl" promote -D "$cluster/data" --timeout 480
  fingerprint | cmp - expected
  stop_postgres
}

create_cluster() {
  mkdir "$cluster"
  if [ "$(id -u)" = 0 ]; then
    chmod o+x "$HOME"
    chown postgres "$cluster"
  fi
  as_owner "$programs/initdb" -D "$cluster/data" -A trust -U postgres --no-sync --wal-segsize 1
  echo "listen_addresses = ''
        port = $port
        unix_socket_directories = '$cluster'
        fsync = off" >>"$cluster/data/postgresql.conf"

  # pgBackRest cannot match the IP address in the certificate of the test's proxy.
  cat >"$cluster/pgbackrest.conf" <<END
[global]
repo1-type=s3
repo1-path=/repository
repo1-retention-full=1
repo1-s3-endpoint=127.0.0.1
repo1-storage-port=${ENDPOINT##*:}
repo1-storage-verify-tls=n
repo1-s3-uri-style=path
repo1-s3-bucket=$BUCKET
repo1-s3-region=$AWS_REGION
repo1-s3-key=$AWS_ACCESS_KEY_ID
repo1-s3-key-secret=$AWS_SECRET_ACCESS_KEY
lock-path=$cluster/locks
spool-path=$cluster/spool
log-level-file=off
archive-timeout=480

[main]
pg1-path=$cluster/data
pg1-socket-path=$cluster
pg1-port=$port
pg1-user=postgres
END
}

# PostgreSQL refuses to run as root.
as_owner() {
  if [ "$(id -u)" = 0 ]; then setpriv --reuid postgres --regid postgres --init-groups "$@"; else "$@"; fi
}

backrest() { as_owner pgbackrest --config "$cluster/pgbackrest.conf" --stanza main "$@"; }

start_postgres() {
  as_owner "$programs/pg_ctl" start -D "$cluster/data" -l "$cluster/log" --timeout 480 || { tail "$cluster/log"; return 1; }
}

stop_postgres() {
  [ ! -e "$cluster/data/postmaster.pid" ] || as_owner "$programs/pg_ctl" stop -D "$cluster/data" -m fast
}

# sql STATEMENT...: runs each in a transaction of its own.
sql() { printf '%s;\n' "$@" | "$programs/psql" -X -q -At -v ON_ERROR_STOP=1 -h "$cluster" -p $port -U postgres; }

# insertion ROWS: prints a statement that adds rows of 1 KB that do not compress.
insertion() { echo "INSERT INTO events SELECT gen_random_bytes(1024) FROM generate_series(1, $1)"; }

fingerprint() { sql "SELECT count(*), md5(string_agg(md5(payload), '' ORDER BY md5(payload))) FROM events"; }
