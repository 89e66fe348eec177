{{- /*
Runs before each change of the release, and does what a template cannot: it generates secrets, keeps a rollout from costing the
quorum, and removes members before their pods stop. Argo CD cannot tell an installation from an upgrade, so the script asks
Kubernetes. Only scaling down needs a working cluster: any other upgrade may be the repair of a broken one.
*/ -}}
{{- define "bellwether.hookScript" -}}
{{- $name := include "bellwether.name" . -}}
current="$(bell kubernetes replicas {{ $name }})"
{{ if not .Values.existingSecret -}}
if ((current > 0)) && [ ! -e /secrets/ca.key ]; then
  echo "The Secret {{ $name }} is missing, and a new CA would not fit this cluster. Restore it, or set existingSecret." >&2
  exit 1
fi
bell kubernetes secret {{ $name }} {{ include "bellwether.users" . | fromYaml | keys | sortAlpha | join " " }}
{{ end -}}
{{ range $user := include "bellwether.users" . | fromYaml }}{{ with $user.secondPasswordKey -}}
if [ ! -s /secrets/{{ . }} ]; then
  echo "Add the key {{ . }} to the Secret before you name it in secondPasswordKey." >&2
  exit 1
fi
{{ end }}{{ end -}}
{{ if not .Values.forceRollout -}}
if [ -e /secrets/ca.key ]; then
  bell kubernetes check-rollout {{ $name }} {{ include "bellwether.podTemplate" . | sha256sum }} \
    --node {{ include "bellwether.nodesHost" . }}:7401 --timeout 10s
fi
{{ end -}}
if ((current > 0 && current != {{ .Values.replicas }})); then
  bell scale --keep {{ include "bellwether.pods" . }} --voters {{ include "bellwether.voters" . }} \
    --node {{ include "bellwether.nodesHost" . }}:7401 --timeout 20s || ((current < {{ .Values.replicas }}))
fi
{{- end }}

{{- define "bellwether.hookMetadata" -}}
{{ include "bellwether.metadata" (list . "-hook") }}
annotations:
  helm.sh/hook: pre-install,pre-upgrade,pre-rollback
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}

{{- if not .Values.plainManifest }}
{{- $name := include "bellwether.name" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "bellwether.hookMetadata" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "bellwether.hookMetadata" . | nindent 2 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [{{ $name }}], verbs: [get]}
  {{- if not .Values.existingSecret }}
  - {apiGroups: [""], resources: [secrets], resourceNames: [{{ $name }}], verbs: [get, patch]}
  # Kubernetes cannot limit this verb to a name.
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "bellwether.hookMetadata" . | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-hook}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-hook, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "bellwether.hookMetadata" . | nindent 2 }}
    helm.sh/hook-weight: "1"
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 1
  # Less than Helm's timeout, so that no member is removed after Helm has given up.
  activeDeadlineSeconds: 280
  ttlSecondsAfterFinished: 3600
  template:
    metadata:
      labels: {app: {{ $name }}-hook}
      {{- with .Values.hooks.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}-hook
      {{- include "bellwether.scriptPod" (list . (include "bellwether.hookScript" .)) | nindent 6 }}
{{- end }}
