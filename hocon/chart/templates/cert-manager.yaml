{{- if eq .Values.secrets "cert-manager" }}
{{- $name := include "zab.name" . }}
{{- $certificates := include "zab.certificates" . | fromYaml }}

{{- range $secret := keys $certificates | sortAlpha | concat (list (print $name "-ca")) }}
  {{- with lookup "v1" "Secret" $.Release.Namespace $secret }}
    {{- if not (dig "metadata" "annotations" "cert-manager.io/certificate-name" "" .) }}
      {{- fail (print "cert-manager would replace the secret " $secret ", which it did not create. Set secrets as "
        "before. To change to a new CA, stop the servers, and delete all secrets with certificates.") }}
    {{- end }}
  {{- end }}
{{- end }}
# The release has its own CA, because whoever may use a shared issuer could ask it for CN=admin.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-root
  labels: {{ include "zab.labels" $ }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-ca
  labels: {{ include "zab.labels" $ }}
spec:
  secretName: {{ $name }}-ca
  {{- with $.Values.labels }}
  secretTemplate: { labels: {{ toJson . }} }
  {{- end }}
  commonName: {{ $name }}-ca
  isCA: true
  duration: 87600h
  # A renewal keeps the key, so that the issued certificates stay valid.
  privateKey: { algorithm: ECDSA, rotationPolicy: Never }
  issuerRef: { name: {{ $name }}-root }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}
  labels: {{ include "zab.labels" $ }}
spec:
  ca: { secretName: {{ $name }}-ca }
{{- range $secret, $wanted := $certificates }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $secret }}
  labels: {{ include "zab.labels" $ }}
spec:
  secretName: {{ $secret }}
  {{- with $.Values.labels }}
  secretTemplate: { labels: {{ toJson . }} }
  {{- end }}
  commonName: {{ quote $wanted.commonName }}
  dnsNames: {{- toYaml $wanted.dnsNames | nindent 4 }}
  usages: [digital signature, client auth{{ if $wanted.isServer }}, server auth{{ end }}]
  privateKey: { algorithm: ECDSA, encoding: PKCS8 }
  additionalOutputFormats: [{ type: CombinedPEM }]
  issuerRef: { name: {{ $name }} }
{{- end }}
{{- end }}
