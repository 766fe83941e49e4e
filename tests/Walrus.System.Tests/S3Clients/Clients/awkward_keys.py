"""Lists the bucket with the client that the first argument names, one key a line. "put" stores the keys instead, and prints them."""
import os
import sys
from concurrent.futures import ThreadPoolExecutor

import boto3

endpoint, bucket = os.environ["ENDPOINT"], os.environ["BUCKET"]

# Tokens and markers go wrong where keys sort before, between or behind them, or need escaping.
STARTS = ["", "0", "9", "MTE", "Z", "z", "~", "a+b", "a b", "100%", "%2F", "a&b=c", "<x>", "crème", "ЖУК", "海象", "～", "🦭", "d/", "d/e f/"]


def put():
    keys = [f"{start}{number}" for start in STARTS for number in range(1000, 1125)]
    s3 = boto3.client("s3", endpoint_url=endpoint)
    s3.create_bucket(Bucket=bucket)
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda key: s3.put_object(Bucket=bucket, Key=key, Body=b""), keys))
    return keys


def boto(operation, field):
    pages = boto3.client("s3", endpoint_url=endpoint).get_paginator(operation).paginate(Bucket=bucket)
    return [entry["Key"] for page in pages for entry in page[field]]


def minio(*options):
    from minio import Minio

    scheme, host = endpoint.split("://")
    key, secret = os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"]
    client = Minio(host, access_key=key, secret_key=secret, secure=scheme == "https")
    return [entry.object_name for entry in client.list_objects(bucket, recursive=True, **dict.fromkeys(options, True))]


def s3fs():
    from s3fs import S3FileSystem

    files = S3FileSystem(endpoint_url=endpoint)
    keys = [path.removeprefix(f"{bucket}/") for path in files.find(bucket)]
    try:
        files.pipe_file(f"{bucket}/{keys[0]}", b"", mode="create")
    except FileExistsError:
        return keys
    raise AssertionError("An existing file was created again.")


sys.stdout.writelines(f"{key}\n" for key in globals()[sys.argv[1]](*sys.argv[2:]))
