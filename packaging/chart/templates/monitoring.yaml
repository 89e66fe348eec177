{{- $name := include "bellwether.name" . }}
{{- /* The alerts combine the nodes of a job, so each release needs its own. */}}
{{- $job := print .Release.Namespace "/" $name }}
{{- if .Values.monitoring.serviceMonitor }}
---
# A ServiceMonitor takes even the user's name only from a Secret.
apiVersion: v1
kind: Secret
metadata:
  {{- include "bellwether.metadata" (list . "-monitor") | nindent 2 }}
data:
  username: {{ b64enc "prometheus" }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "bellwether.metadata" (list . "") | nindent 2 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  # The headless Service also has the pods that are not ready.
  selector:
    matchLabels: {app: {{ $name }}, app.kubernetes.io/component: nodes}
  endpoints:
    - port: http
      scheme: https
      interval: 15s
      basicAuth:
        username: {name: {{ $name }}-monitor, key: username}
        password: {name: {{ include "bellwether.secret" . | quote }}, key: prometheus-password}
      tlsConfig:
        serverName: {{ .Values.plainManifest | ternary $name (include "bellwether.clientHost" .) }}
        ca:
          {{- with include "bellwether.tlsSecret" . }}
          secret: {name: {{ quote . }}, key: ca.crt}
          {{- else }}
          secret: {name: {{ include "bellwether.secret" . | quote }}, key: ca.pem}
          {{- end }}
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ $job }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if .Values.monitoring.prometheusRule }}
{{- $alerts := .Files.Get "monitoring/alerts.yml" | fromYaml }}
{{- $matcher := printf "job=%q" $job }}
{{- range $alerts.groups }}{{ range .rules }}
  {{- /* Adds the matcher to each metric, and merges it with the matchers that follow. */}}
  {{- $expr := regexReplaceAll `\bbellwether_\w+` .expr (print "${0}{" $matcher "}") | replace "}{" "," }}
  {{- $_ := set . "expr" (replace `job="bellwether"` $matcher $expr) }}
{{- end }}{{ end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "bellwether.metadata" (list . "") | nindent 2 }}
    {{- with .Values.monitoring.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec: {{- toYaml $alerts | replace "file:///usr/share/doc/" "file:///opt/" | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "bellwether.metadata" (list . "-dashboard") | nindent 2 }}
    grafana_dashboard: "1"
data:
  bellwether.json: | {{- .Files.Get "monitoring/dashboard.json" | trim | nindent 4 }}
{{- end }}
