"""Steps with boto3. The first argument names one."""
import base64
import json
import os
import pathlib
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import boto3
from boto3.s3.transfer import TransferConfig
from botocore import httpchecksum
from botocore.config import Config
from botocore.exceptions import ClientError

WRITERS = 50
bucket = os.environ["BUCKET"]
s3 = boto3.client("s3", endpoint_url=os.environ["ENDPOINT"], config=Config(signature_version="s3v4", max_pool_connections=WRITERS))


def put(key, body, **more):
    try:
        s3.put_object(Bucket=bucket, Key=key, Body=body, **more)
        return "Stored"
    except ClientError as refusal:
        return refusal.response["Error"]["Code"]


def get(key):
    return s3.get_object(Bucket=bucket, Key=key, ChecksumMode="ENABLED")["Body"].read()


def keys(prefix=""):
    pages = s3.get_paginator("list_objects_v2").paginate(Bucket=bucket, Prefix=prefix, PaginationConfig={"PageSize": 2})
    return [entry["Key"] for page in pages for entry in page.get("Contents", [])]


def race():
    start = threading.Barrier(WRITERS, timeout=60)

    def release_together(**_):
        start.wait()

    # Older releases have no parameter for the header.
    s3.meta.events.register("before-sign.s3.PutObject", lambda request, **_: request.headers.add_header("If-None-Match", "*"))
    s3.meta.events.register("before-send.s3.PutObject", release_together)
    for size in 100, 70_000:
        bodies = [os.urandom(size) for _ in range(WRITERS)]
        with ThreadPoolExecutor(WRITERS) as pool:
            results = list(pool.map(put, [f"lock-{size}"] * WRITERS, bodies))
        assert sorted(results) == ["PreconditionFailed"] * (WRITERS - 1) + ["Stored"], results
        assert get(f"lock-{size}") == bodies[results.index("Stored")]


def algorithms():
    """Those that this release can compute."""
    names = [name.upper() for name in httpchecksum._CHECKSUM_CLS]
    assert {"CRC32", "SHA1", "SHA256"} <= set(names), names
    print(*names)
    return names


def digest(name, body):
    return httpchecksum._CHECKSUM_CLS[name.lower()]().handle(body)


def checksums():
    for name in algorithms():
        for size in 1000, 70_000:
            body, field = os.urandom(size), f"Checksum{name}"
            assert put(name, body, ChecksumAlgorithm=name) == "Stored", name
            for key in name, "wrong":
                assert put(key, body[::-1], **{field: digest(name, body)}) == "BadDigest", name
            assert s3.head_object(Bucket=bucket, Key=name, ChecksumMode="ENABLED")[field] == digest(name, body), name
            assert get(name) == body, name

    md5_of_abc = "kAFQmDzST7DWlj99KOF/cg=="
    assert put("MD5", b"abc", ContentMD5=md5_of_abc) == "Stored"
    assert put("wrong", b"abd", ContentMD5=md5_of_abc) == "BadDigest"
    assert keys("wrong") == []


def multipart_checksums():
    parts = [os.urandom(5 << 20), os.urandom(1000)]
    body = b"".join(parts)
    pathlib.Path("parts").write_bytes(body)
    for name in algorithms():
        s3.upload_file("parts", bucket, name, {"ChecksumAlgorithm": name}, Config=TransferConfig(multipart_threshold=1, multipart_chunksize=5 << 20))
        composite = digest(name, b"".join(base64.b64decode(digest(name, part)) for part in parts)) + "-2"
        found = s3.head_object(Bucket=bucket, Key=name, ChecksumMode="ENABLED")[f"Checksum{name}"]
        assert found == (digest(name, body) if name == "CRC64NVME" else composite), name
        assert get(name) == body, name


def unusual_keys():
    names = sorted(["a//b", "a/b", "a/../b", "a/./b", "/a", "a/", "a%2Fb", "a b", "a+b", " a ", "a\\b", "a\nb", "<&>?#", "\uff5e", "\U0001f9ad"])
    for name in names:
        assert put("source", name.encode()) == "Stored"
        s3.copy_object(Bucket=bucket, Key=name, CopySource={"Bucket": bucket, "Key": "source"})
    s3.delete_object(Bucket=bucket, Key="source")
    assert keys() == names, keys()
    assert [get(name).decode() for name in names] == names
    s3.delete_objects(Bucket=bucket, Delete={"Objects": [{"Key": name} for name in names]})
    assert keys() == [], keys()


def after_early_answers():
    """Neither an empty store nor a refused one gets "100 Continue". The next request takes the same connection, if it is still open."""
    for key, body, result in ("empty", b"", "Stored"), ("k" * 1025, b"unsent", "KeyTooLongError"):
        assert put(key, body) == result
        assert s3.put_object(Bucket=bucket, Key="next", Body=b"abc")["ETag"] == '"900150983cd24fb0d6963f7d28e17f72"'


def assume_role():
    """Prints the id, secret and token of a session that may use only the folder 42."""
    in_folder = {"StringLike": {"s3:prefix": "42/*"}}
    allowed = [
        {"Effect": "Allow", "Action": "s3:*", "Resource": f"arn:aws:s3:::{bucket}/42/*"},
        {"Effect": "Allow", "Action": "s3:ListBucket", "Resource": f"arn:aws:s3:::{bucket}", "Condition": in_folder},
    ]
    session = boto3.client("sts", endpoint_url=os.environ["ENDPOINT"]).assume_role(
        RoleArn="arn:aws:iam::000000000000:role/player", RoleSessionName="player-42", Policy=json.dumps({"Statement": allowed})
    )["Credentials"]
    print(session["AccessKeyId"], session["SecretAccessKey"], session["SessionToken"])


def links_of_session(access_key, secret_key, token):
    """Uses the session, and prints a link to its object in each version of the signature."""
    for version in "s3", "s3v4":
        player = boto3.client(
            "s3", endpoint_url=os.environ["ENDPOINT"], config=Config(signature_version=version),
            aws_access_key_id=access_key, aws_secret_access_key=secret_key, aws_session_token=token)
        print(player.generate_presigned_url("get_object", {"Bucket": bucket, "Key": "42/save"}))
    player.put_object(Bucket=bucket, Key="42/save", Body=b"level 3")


def upload_link(key):
    print(s3.generate_presigned_url("put_object", {"Bucket": bucket, "Key": key}))


s3.create_bucket(Bucket=bucket)
globals()[sys.argv[1]](*sys.argv[2:])
