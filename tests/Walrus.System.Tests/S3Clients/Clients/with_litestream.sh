# shellcheck shell=bash
# Replicates a SQLite database to $BUCKET with Litestream's default intervals, and restores it.
litestream=$ARTIFACTS/litestream/bin/litestream

# Replicates a database of 80 MB, then 300 transactions of 100 KB one at a time, and then a snapshot.
back_up() {
  cat >litestream.yml <<END
socket:
  enabled: true
  path: $PWD/control
dbs:
  - path: $PWD/source.db
    replica:
      type: s3
      endpoint: $ENDPOINT
      region: $AWS_REGION
      bucket: $BUCKET
      path: source
      force-path-style: true
END
  sqlite3 source.db 'PRAGMA journal_mode = wal; CREATE TABLE events (payload blob)'
  insert 800

  export litestream
  export -f insert write_transactions
  "$litestream" replicate -config litestream.yml -exec "bash -ec write_transactions" | tee replication.log
  if grep level=ERROR replication.log; then return 1; fi
  "$litestream" replicate -config litestream.yml -once -force-snapshot
}

verify_and_restore() {
  rm -f restored.db*
  "$litestream" restore -config litestream.yml -integrity-check full -o restored.db "$PWD/source.db"
  [ "$(sqlite3 restored.db 'SELECT count(*) FROM events')" = 1100 ]
  [ "$(sqlite3 restored.db '.sha3sum events')" = "$(sqlite3 source.db '.sha3sum events')" ]

  # The latest state comes from the snapshot alone. An earlier one needs the files of the single transactions.
  rm -f restored.db*
  "$litestream" restore -config litestream.yml -integrity-check full -timestamp "$(cat before-last)" -o restored.db "$PWD/source.db"
  [ "$(sqlite3 restored.db 'SELECT count(*) FROM events')" -gt 800 ]
}

write_transactions() {
  for number in {1..300}; do
    [ "$number" != 300 ] || date -u +%FT%T.%NZ >before-last
    insert 1
    "$litestream" sync -wait -timeout 120 -socket "$PWD/control" "$PWD/source.db" >/dev/null
  done
}

# insert ROWS: adds rows of 100 KB that do not compress.
insert() {
  sqlite3 -cmd '.timeout 60000' source.db "INSERT INTO events SELECT randomblob(100000) FROM generate_series(1, $1)"
}
