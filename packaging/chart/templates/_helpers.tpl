{{/* Kubernetes appends a hash to the name of a StatefulSet, in a label of at most 63 characters. */}}
{{- define "bellwether.name" -}}
{{- $name := .Values.fullnameOverride | default (contains "bellwether" .Release.Name | ternary .Release.Name (print .Release.Name "-bellwether")) -}}
{{- if gt (len $name) 52 }}{{ fail (print $name " is longer than 52 characters: set fullnameOverride") }}{{ end -}}
{{- $name -}}
{{- end }}

{{/* Takes the context and a suffix for the name. Further labels may follow it. */}}
{{- define "bellwether.metadata" -}}
{{- $ := first . -}}
name: {{ include "bellwether.name" $ }}{{ last . }}
{{- if not $.Values.plainManifest }}
namespace: {{ quote $.Release.Namespace }}
{{- end }}
labels:
  app: {{ include "bellwether.name" $ }}
  app.kubernetes.io/name: bellwether
  app.kubernetes.io/instance: {{ quote $.Release.Name }}
{{- end }}

{{/* Selects the nodes, and no other pod. It is immutable, and the same as in the manifest of release 0.2.0. */}}
{{- define "bellwether.selector" -}}
app: {{ include "bellwether.name" . }}
{{- end }}

{{/* A plain manifest knows neither its namespace nor the cluster's domain, so it relies on the DNS search path. */}}
{{- define "bellwether.domain" -}}
{{- .Values.plainManifest | ternary "$(POD_NAMESPACE).svc" (print .Release.Namespace ".svc." .Values.clusterDomain) -}}
{{- end }}

{{- define "bellwether.clientHost" -}}
{{ include "bellwether.name" . }}.{{ include "bellwether.domain" . }}
{{- end }}

{{- define "bellwether.nodesHost" -}}
{{ include "bellwether.name" . }}-nodes.{{ include "bellwether.domain" . }}
{{- end }}

{{/* Takes the context and a pod's name. Returns all names by which clients can reach that pod, separated by commas. */}}
{{- define "bellwether.certificateNames" -}}
{{- $ := first . -}}
{{- $name := include "bellwether.name" $ -}}
{{- $namespace := $.Values.plainManifest | ternary "$(POD_NAMESPACE)" $.Release.Namespace -}}
{{- $names := list -}}
{{- range list $name (print $name "-nodes") (print (last .) "." $name "-nodes") -}}
  {{- $qualified := print . "." $namespace -}}
  {{- $names = concat $names (list . $qualified (print $qualified ".svc") (print $qualified ".svc." $.Values.clusterDomain)) -}}
{{- end -}}
{{- concat $names $.Values.tls.extraNames | join "," -}}
{{- end }}

{{- define "bellwether.pods" -}}
{{- range until (int .Values.replicas) }}{{ if . }},{{ end }}{{ include "bellwether.name" $ }}-{{ . }}{{ end -}}
{{- end }}

{{/* Each pod by name, because the Service omits one that is down. The Service covers pods that an outdated list lacks. */}}
{{- define "bellwether.join" -}}
{{- $host := include "bellwether.nodesHost" . -}}
{{- range include "bellwether.pods" . | splitList "," }}{{ . }}.{{ $host }}:7401,{{ end }}{{ $host }}:7401
{{- end }}

{{/* An even number of voters survives no more failures than one voter less. */}}
{{- define "bellwether.voters" -}}
{{- min .Values.maxVoters (sub .Values.replicas (mod (add1 .Values.replicas) 2)) -}}
{{- end }}

{{- define "bellwether.clientPorts" -}}
http: 7401
redis: 6401
{{- range $name, $port := .Values.ports }}{{ if $port }}
{{ $name }}: {{ $port }}
{{- end }}{{ end }}
{{- end }}

{{- define "bellwether.users" -}}
{{- $monitoring := .Values.monitoring.serviceMonitor | ternary (dict "prometheus" (dict "metrics" true)) dict -}}
{{- merge dict (deepCopy (.Values.users | default dict)) $monitoring | toYaml -}}
{{- end }}

{{- define "bellwether.secret" -}}
{{- if and .Values.plainManifest (not .Values.existingSecret) }}{{ fail "plainManifest needs existingSecret" }}{{ end -}}
{{- .Values.existingSecret | default (include "bellwether.name" .) -}}
{{- end }}

{{/* Empty if clients see the certificates of the cluster's own CA. */}}
{{- define "bellwether.tlsSecret" -}}
{{- if and .Values.tls.issuerRef .Values.tls.existingSecret }}{{ fail "set only one of tls.issuerRef and tls.existingSecret" }}{{ end -}}
{{- if .Values.tls.issuerRef }}{{ include "bellwether.name" . }}-tls{{ else }}{{ .Values.tls.existingSecret }}{{ end -}}
{{- end }}

{{/* Helm would print a large number as 1e+06. */}}
{{- define "bellwether.text" -}}
{{- kindIs "string" . | ternary . (toJson .) -}}
{{- end }}

{{/* Prints a map as the lines of a configuration file. A list gives one line for each item. */}}
{{- define "bellwether.lines" -}}
{{- range $name, $value := . }}
{{- range kindIs "slice" $value | ternary $value (list $value) }}
{{ $name }} = "{{ include "bellwether.text" . }}"
{{- end }}
{{- end }}
{{- end }}

{{/* What all containers share. */}}
{{- define "bellwether.container" -}}
{{- $image := .Values.image -}}
image: {{ $image.repository }}{{ if $image.digest }}@{{ $image.digest }}{{ else }}:{{ $image.tag | default .Chart.AppVersion }}{{ end }}
imagePullPolicy: {{ $image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
{{- end }}

{{/* What all pods share. */}}
{{- define "bellwether.pod" -}}
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $field, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}{{ if $value }}
{{ dict $field $value | toYaml }}
{{- end }}{{ end }}
{{- end }}

{{/* Takes the context and a script. Returns the spec of a pod that runs it, in which `bell` is an administrator. */}}
{{- define "bellwether.scriptPod" -}}
{{- $ := first . -}}
{{ include "bellwether.pod" $ }}
restartPolicy: Never
containers:
  - name: bell
    {{- include "bellwether.container" $ | nindent 4 }}
    command:
      - bash
      - -ec
      - | {{- last . | nindent 8 }}
    env:
      - {name: BELLWETHER_CA_KEY_FILE, value: /secrets/ca.key}
    resources: {{- toYaml $.Values.hooks.resources | nindent 6 }}
    volumeMounts:
      - {name: secrets, mountPath: /secrets, readOnly: true}
      - {name: tmp, mountPath: /tmp}
volumes:
  # Before the first installation, there is neither a Secret nor a cluster to log in to.
  - name: secrets
    secret: {secretName: {{ include "bellwether.secret" $ | quote }}, defaultMode: 288, optional: true}
  - name: tmp
    emptyDir: {}
{{- end }}
