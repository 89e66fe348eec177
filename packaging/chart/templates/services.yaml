{{- $ports := include "bellwether.clientPorts" . | fromYaml -}}
# The names of the pods, also before they are ready: nodes find each other by them.
apiVersion: v1
kind: Service
metadata:
  {{- include "bellwether.metadata" (list . "-nodes") | nindent 2 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "bellwether.selector" . | nindent 4 }}
  ports:
    - {name: peer, port: 7501}
    {{- range $name, $port := $ports }}
    - {name: {{ $name }}, port: {{ $port }}}
    {{- end }}
---
# For clients: any node that is ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "bellwether.metadata" (list . "") | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.trafficDistribution }}
  trafficDistribution: {{ . }}
  {{- end }}
  selector: {{- include "bellwether.selector" . | nindent 4 }}
  ports:
    {{- range $name, $port := $ports }}
    - {name: {{ $name }}, port: {{ $port }}, targetPort: {{ $name }}}
    {{- end }}
