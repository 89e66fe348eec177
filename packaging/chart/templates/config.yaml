{{- $users := include "bellwether.users" . | fromYaml -}}
# A change here restarts no pod. Running nodes follow cluster.conf, and only an empty node needs bootstrap.conf.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "bellwether.metadata" (list . "") | nindent 2 }}
data:
  bootstrap.conf: |
    bootstrap = true
    {{- if .Values.dropIn }}
    drop-in = true
    {{- end }}
    {{- if not .Values.plainManifest }}
    join = {{ include "bellwether.join" . }}
    {{- end }}
    {{- if hasKey $users "admin" }}
    admin-password-file = /secrets/admin-password
    {{- end }}
    {{- range $name, $value := .Values.restore }}{{ if $value }}
    restore-{{ $name }} = "{{ $value }}"
    {{- end }}{{ end }}
  cluster.conf: |
    voters = {{ include "bellwether.voters" . }}
    {{- /* YAML reads these words as booleans, unless they are quoted. */}}
    {{- $settings := deepCopy (.Values.settings | default dict) }}
    {{- $yesNo := list "yes" "no" }}
    {{- range $name, $words := dict "history" (list "on" "off") "redeliver-all" $yesNo "redeliver-auto" $yesNo "allow-flushdb" $yesNo "allow-app-config" $yesNo "allow-redis-conf" $yesNo }}
    {{- if kindIs "bool" (get $settings $name) }}
    {{- $_ := set $settings $name (get $settings $name | ternary (first $words) (last $words)) }}
    {{- end }}{{ end }}
    {{- range $section, $values := dict "settings" $settings "backups" .Values.backups }}{{ if $values }}

    [{{ $section }}]
    {{- include "bellwether.lines" $values | trim | nindent 4 }}
    {{- end }}{{ end }}
    {{- range $name, $user := $users }}

    [user {{ $name }}]
    {{- include "bellwether.lines" (set (omit $user "secondPasswordKey") "password-file" (print "/secrets/" $name "-password")) | trim | nindent 4 }}
    {{- with $user.secondPasswordKey }}
    password-file = "/secrets/{{ . }}"
    {{- end }}
    {{- end }}
