"""Records MinIO's decisions for MinioPolicyTests: python3 record.py PORT

It starts MinIO on loopback at PORT and PORT + 1, and needs minio and mc (conda-forge: minio-server, minio-client). For each policy, the
root key sends setup.txt, and then a user with that policy sends requests.txt. A line is "METHOD TARGET | HEADER | BODY", where VERSION
stands for the version that the last line of setup.txt has stored.
"""
import base64
import hashlib
import hmac
import http.client
import json
import os
import pathlib
import re
import secrets
import subprocess
import sys
import tempfile
import time
import urllib.parse

HERE = pathlib.Path(__file__).parent
PORT = int(sys.argv[1])
HOST = f"127.0.0.1:{PORT}"
SECRET = secrets.token_hex(16)


def sign(user, method, path, query, headers):
    scope = [headers["x-amz-date"][:8], "us-east-1", "s3", "aws4_request"]
    names = ";".join(sorted(headers))
    lines = "".join(f"{name}:{headers[name]}\n" for name in sorted(headers))
    request = "\n".join([method, path, query, lines, names, headers["x-amz-content-sha256"]])
    text = "\n".join(["AWS4-HMAC-SHA256", headers["x-amz-date"], "/".join(scope), hashlib.sha256(request.encode()).hexdigest()])
    key = f"AWS4{SECRET}".encode()
    for part in [*scope, text]:
        key = hmac.digest(key, part.encode(), "sha256")
    return f"AWS4-HMAC-SHA256 Credential={user}/{'/'.join(scope)}, SignedHeaders={names}, Signature={key.hex()}"


def send(user, line):
    call, header, body = [part.strip() for part in f"{line}||".split("|")[:3]]
    method, target = call.split(" ")
    path, _, query = target.partition("?")
    query = urllib.parse.urlencode(sorted(urllib.parse.parse_qsl(query, keep_blank_values=True)))
    headers = dict([header.split(": ")] if header else [])
    headers["host"] = HOST
    headers["x-amz-date"] = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    headers["x-amz-content-sha256"] = hashlib.sha256(body.encode()).hexdigest()
    if body:
        headers["content-md5"] = base64.b64encode(hashlib.md5(body.encode()).digest()).decode()
    headers["authorization"] = sign(user, method, path, query, headers)
    connection = http.client.HTTPConnection(HOST)
    connection.request(method, f"{path}?{query}", body.encode(), headers)
    return connection.getresponse()


def describe(response):
    """Returns the status, followed by the listed buckets or the deleted keys."""
    names = re.findall("<(?:Bucket><Name|Deleted><Key)>([^<]*)", response.read().decode())
    return " ".join([str(response.status), *sorted(names)])


def record(folder, policy):
    for command in [["policy", "create", "local", policy.stem, policy], ["user", "add", "local", policy.stem, SECRET],
                    ["policy", "attach", "local", policy.stem, "--user", policy.stem]]:
        variables = {**os.environ, "MC_HOST_local": f"http://root:{SECRET}@{HOST}"}
        subprocess.run(["mc", "--config-dir", f"{folder}/mc", "admin", *command], env=variables, check=True, stdout=subprocess.DEVNULL)
    stored = [send("root", line) for line in (HERE / "setup.txt").read_text().splitlines()][-1]
    version = stored.getheader("x-amz-version-id")
    lines = (HERE / "requests.txt").read_text().splitlines()
    return {line: describe(send(policy.stem, line.replace("VERSION", version))) for line in lines}


def wait_until_ready():
    for _ in range(300):
        try:
            if send("root", "GET /").status == 200:
                return
        except ConnectionError:
            pass
        time.sleep(0.1)
    sys.exit("MinIO did not start.")


with tempfile.TemporaryDirectory() as temporary:
    settings = {"MINIO_ROOT_USER": "root", "MINIO_ROOT_PASSWORD": SECRET, "MINIO_UPDATE": "off", "MINIO_BROWSER": "off"}
    server = subprocess.Popen(
        ["minio", "server", "--quiet", "--certs-dir", f"{temporary}/certs", "--address", HOST, "--console-address", f"127.0.0.1:{PORT + 1}",
         f"{temporary}/data"], env={**os.environ, **settings})
    try:
        wait_until_ready()
        release = subprocess.check_output(["minio", "--version"], text=True).split()[2]
        decisions = {policy.stem: record(temporary, policy) for policy in sorted((HERE / "policies").glob("*.json"))}
        (HERE / "decisions.json").write_text(json.dumps({"release": release, "decisions": decisions}, indent=2) + "\n")
    finally:
        server.terminate()
        server.wait()
