"""datasets.py FOLDER writes a dataset. With GATEWAY_URL URL RECIPE, it compares that with what the manual's recipe reads."""
import os, pathlib, sys
from urllib.parse import urlsplit
import duckdb, zarr

folder = pathlib.Path(sys.argv[1])


def write():
    folder.mkdir()
    rows = "SELECT i AS tusks, 2023 + i % 2 AS year, ['Nuuk', 'New York', 'Tromsø'][1 + i % 3] AS city FROM range(60000) AS numbers(i)"
    duckdb.sql(f"COPY ({rows}) TO '{folder}/counts' (FORMAT parquet, PARTITION_BY (year, city))")
    zarr.create_array(folder / "grid.zarr", shape=(4,), chunks=(2,), dtype="int32", fill_value=0)[:2] = [5, 6]
    assert not (folder / "grid.zarr/c/1").exists()
    # A start page must neither hide a listing nor stand in for the missing chunk.
    for page in ("index.html", "counts/index.html"):
        (folder / page).write_text("<h1>Herd</h1>")


def compare(gateway_url, url, recipe):
    os.environ["COLLECTION"] = gateway_url
    remote = {}
    exec(recipe, remote)
    local = duckdb.sql(f"FROM '{folder}/counts/**/*.parquet'")
    assert remote["counts"].columns == local.columns == ["tusks", "city", "year"], remote["counts"].columns
    assert sorted(remote["counts"].fetchall()) == sorted(local.fetchall())
    assert list(remote["grid"][:]) == list(zarr.open_array(folder / "grid.zarr")[:]) == [5, 6, 0, 0]
    # The same at the site's origin, whose name Python may not resolve.
    origin = {"headers": {"Host": urlsplit(url).netloc}}
    grid = zarr.open_array(f"http://{urlsplit(gateway_url).netloc}/grid.zarr", mode="r", storage_options=origin)
    assert list(grid[:]) == [5, 6, 0, 0]
    print("equal to the disk")


if len(sys.argv) == 2:
    write()
else:
    compare(*sys.argv[2:])
