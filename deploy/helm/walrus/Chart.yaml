apiVersion: v2
name: walrus
description: A Walrus.Cloud cluster with storage nodes, gateways that serve S3, and PostgreSQL
type: application
version: 2.0.0
appVersion: 2.0.0
kubeVersion: ">=1.30.0-0"
