# Points every client at $ENDPOINT, with the keys of the environment. $CERTIFICATE is set for TLS.
set -euo pipefail
trap 'echo "Failed: $BASH_COMMAND" >&2' ERR
command_not_found_handle() { echo "$1 is not installed: ./test and ./test campaign install the clients." >&2; return 127; }

here=$(dirname "${BASH_SOURCE[0]}")
export LANG=C.UTF-8 AWS_REGION=us-east-1 AWS_DEFAULT_REGION=us-east-1 AWS_EC2_METADATA_DISABLED=true AWS_PAGER= AWS_MAX_ATTEMPTS=1
# A request for any other host ends at the test's own server.
export HTTP_PROXY=$ENDPOINT HTTPS_PROXY=$ENDPOINT NO_PROXY=127.0.0.1
[ -z "$CERTIFICATE" ] || export SSL_CERT_FILE=$CERTIFICATE CURL_CA_BUNDLE=$CERTIFICATE REQUESTS_CA_BUNDLE=$CERTIFICATE NODE_EXTRA_CA_CERTS=$CERTIFICATE

aws() { command aws --endpoint-url "$ENDPOINT" "$@"; }
boto() { python3 "$here/with_boto3.py" "$@"; }
awkward() { "$ARTIFACTS/s3-python/bin/python" "$here/awkward_keys.py" "$@"; }
web() { python3 "$here/web_apps.py" "$@"; }
javascript() { node "$here/sdks.cjs" "$@"; }
s5cmd() { command s5cmd --endpoint-url "$ENDPOINT" --retry-count 0 --log error "$@"; }
mc() { MC_UPDATE=off MC_HOST_s3="${ENDPOINT%%/*}//$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY@${ENDPOINT##*/}" command mc --quiet "$@"; }
restic() { RESTIC_PASSWORD=secret command restic --repo "s3:$ENDPOINT/$BUCKET" --no-cache "$@"; }

s3cmd() {
  command s3cmd --host "${ENDPOINT##*/}" --host-bucket "${ENDPOINT##*/}" --access_key "$AWS_ACCESS_KEY_ID" --secret_key "$AWS_SECRET_ACCESS_KEY" \
    "$([ -n "$CERTIFICATE" ] && echo --ssl || echo --no-ssl)" --stop-on-error "$@"
}

export RCLONE_CONFIG=/dev/null RCLONE_RETRIES=1 RCLONE_LOW_LEVEL_RETRIES=1 RCLONE_CONFIG_S3_TYPE=s3 RCLONE_S3_PROVIDER=Other RCLONE_S3_ENDPOINT=$ENDPOINT \
  RCLONE_S3_ACCESS_KEY_ID=$AWS_ACCESS_KEY_ID RCLONE_S3_SECRET_ACCESS_KEY=$AWS_SECRET_ACCESS_KEY RCLONE_S3_REGION=$AWS_REGION
