"""Sets, reads and removes a notification configuration with boto3, and stores one object while it applies."""
import os

import boto3

bucket = os.environ["BUCKET"]
s3 = boto3.client("s3", endpoint_url=os.environ["ENDPOINT"], verify=os.environ["CERTIFICATE"] or None)
assert "QueueConfigurations" not in s3.get_bucket_notification_configuration(Bucket=bucket)

rule = {
    "Id": "uploads",
    "QueueArn": "arn:walrus:sqs::inbox:webhook",
    "Events": ["s3:ObjectCreated:*"],
    "Filter": {"Key": {"FilterRules": [{"Name": "prefix", "Value": "in/"}]}},
}
s3.put_bucket_notification_configuration(Bucket=bucket, NotificationConfiguration={"QueueConfigurations": [rule]})
assert s3.get_bucket_notification_configuration(Bucket=bucket)["QueueConfigurations"] == [rule]
s3.put_object(Bucket=bucket, Key="in/100% 海象", Body=b"content")

s3.put_bucket_notification_configuration(Bucket=bucket, NotificationConfiguration={})
assert "QueueConfigurations" not in s3.get_bucket_notification_configuration(Bucket=bucket)
