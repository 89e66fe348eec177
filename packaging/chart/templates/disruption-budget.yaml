apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "bellwether.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "bellwether.selector" . | nindent 6 }}
