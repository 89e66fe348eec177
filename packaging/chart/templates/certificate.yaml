{{- with .Values.tls.issuerRef }}
{{- if $.Values.plainManifest }}{{ fail "tls.issuerRef needs the namespace, which plainManifest leaves open" }}{{ end }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "bellwether.metadata" (list $ "") | nindent 2 }}
spec:
  secretName: {{ include "bellwether.tlsSecret" $ }}
  issuerRef: {{- toYaml . | nindent 4 }}
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  usages: [digital signature, server auth]
  # Java clients refuse a self-signed certificate without a subject.
  commonName: {{ include "bellwether.name" $ }}
  dnsNames: {{- include "bellwether.certificateNames" (list $ "*") | splitList "," | toYaml | nindent 4 }}
{{- end }}
