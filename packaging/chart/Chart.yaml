apiVersion: v2
name: bellwether
description: A replicated key-value store for Redis, etcd and HTTP clients, with automatic failover and no operator
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.27.0-0"
keywords: [redis, etcd, key-value, queue, raft]
