users:
  app: {prefix: ["app:"]}
settings:
  redeliver-prefixes: "app:queue"
ports: {resp-cluster: 6411}
# The API server validates it, but this network does not enforce it.
networkPolicy:
  enabled: true
  clients:
    - podSelector: {}
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: default}
resources:
  requests: {cpu: 100m, memory: 1Gi}
  limits: {memory: 1Gi}
