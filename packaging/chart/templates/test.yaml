{{- /* A linearizable read needs a leader with a quorum, and changes no data. */ -}}
{{- define "bellwether.testScript" -}}
bell status --node {{ include "bellwether.clientHost" . }}:7401 --timeout 20s
for pod in {{ include "bellwether.pods" . | replace "," " " }}; do
  bell list --limit 1 --node "$pod.{{ include "bellwether.nodesHost" . }}:7401" --timeout 20s >/dev/null
  echo "$pod serves linearizable reads"
done
{{- end }}

{{- if not .Values.plainManifest }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "bellwether.name" . }}-test
  namespace: {{ quote .Release.Namespace }}
  labels: {app: {{ include "bellwether.name" . }}-hook}
  annotations:
    helm.sh/hook: test
    {{- with .Values.hooks.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  automountServiceAccountToken: false
  {{- include "bellwether.scriptPod" (list . (include "bellwether.testScript" .)) | nindent 2 }}
{{- end }}
