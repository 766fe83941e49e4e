"""Queries the Parquet files of a collection with DuckDB. Set COLLECTION to the collection's gateway URL."""
import datetime, functools, os, duckdb, fsspec, requests
from urllib.parse import quote

base = os.environ["COLLECTION"].rstrip("/")

class Collection(fsspec.AbstractFileSystem):
    protocol = "walrus"

    @functools.cache
    def entries(self, base, folder):
        response = requests.get(f"{base}/{quote(folder)}", headers={"Accept": "application/json"}, timeout=60)
        response.raise_for_status()
        return [{"name": folder + entry["name"].rstrip("/"), "size": entry.get("size", 0),
                 "type": "file" if "size" in entry else "directory"} for entry in response.json()["entries"]]

    def ls(self, path, detail=True, **options):
        entries = self.entries(base, f"{self._strip_protocol(path)}/".lstrip("/"))
        return entries if detail else [entry["name"] for entry in entries]

    def walk(self, *arguments, **options):       # a listing that fails must not look empty
        return super().walk(*arguments, **{**options, "on_error": "raise"})

    def _open(self, path, **options):
        return fsspec.filesystem("http", encoded=True).open(f"{base}/{quote(path)}")

    def modified(self, path):                    # keeps DuckDB from caching across collections
        return datetime.datetime.now()

duckdb.register_filesystem(Collection())
counts = duckdb.sql("FROM 'walrus://counts/**/*.parquet'")
print(counts.aggregate("year, sum(tusks)"))
