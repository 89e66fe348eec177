{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "bellwether.metadata" (list . "") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "bellwether.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "bellwether.selector" . | nindent 14 }}
    - from:
        - podSelector:
            matchLabels: {app: {{ include "bellwether.name" . }}-hook}
      ports:
        - port: 7401
    {{- /* A rule with an empty list would admit every peer. */}}
    {{- with .Values.networkPolicy.clients }}
    - from: {{- toYaml . | nindent 8 }}
      ports:
        {{- range include "bellwether.clientPorts" $ | fromYaml }}
        - port: {{ . }}
        {{- end }}
    {{- end }}
{{- end }}
