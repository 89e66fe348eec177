{{- /* Rejects values that the schema cannot, or not with a clear message. It renders nothing. */ -}}

{{- $taken := list 6401 7401 7501 }}
{{- range $name, $port := .Values.ports }}{{ if $port }}
  {{- if has (int $port) $taken }}{{ fail (print "ports." $name ": the port " $port " is already in use") }}{{ end }}
  {{- $taken = append $taken (int $port) }}
{{- end }}{{ end }}

{{- $drain := include "bellwether.text" ((.Values.options).drain | default 0) }}
{{- $unit := get (dict "ms" 0.001 "m" 60 "h" 3600) (regexFind "[a-z]+" $drain) | default 1 }}
{{- if ge (mulf (regexFind "[0-9]+" $drain) $unit) (float64 (.Values.terminationGracePeriodSeconds | default 30)) }}
  {{- fail "options.drain must be shorter than terminationGracePeriodSeconds" }}
{{- end }}

{{- $memory := include "bellwether.text" .Values.resources.limits.memory }}
{{- with get (dict "" 1 "m" 0.001 "k" 1e3 "Ki" 1024 "M" 1e6 "Mi" 1048576 "G" 1e9 "Gi" 1073741824) (regexFind "[A-Za-z].*" $memory) }}
  {{- if lt (mulf (regexFind "[0-9.]+" $memory) .) 536870912.0 }}{{ fail "resources.limits.memory must be at least 512Mi" }}{{ end }}
{{- end }}

{{- /* The user admin also exists if it is not declared. */ -}}
{{- $users := include "bellwether.users" . | fromYaml }}
{{- $hasAdmin := not (hasKey $users "admin") }}
{{- range $name, $user := $users }}
  {{- if and (dig "admin" (eq $name "admin") $user) (dig "enabled" true $user) }}{{ $hasAdmin = true }}{{ end }}
{{- end }}
{{- if not $hasAdmin }}{{ fail "users needs an enabled administrator" }}{{ end }}
