{{- if .Values.monitor.enabled }}
{{- $name := include "zab.name" . }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{ merge (dict) (.Values.monitor.labels | default dict) (.Values.labels | default dict) | toJson }}
spec:
  selector: { matchLabels: { app: {{ $name }} } }
  endpoints:
    - port: https
      scheme: https
      # The alert rules take one job for one ensemble.
      relabelings:
        - { targetLabel: job, replacement: "{{ .Release.Namespace }}/{{ $name }}" }
        - { sourceLabels: [pod], targetLabel: instance }
      tlsConfig:
        serverName: {{ $name }}-client
        ca: { secret: { name: {{ $name }}-client-prometheus, key: ca.crt } }
        cert: { secret: { name: {{ $name }}-client-prometheus, key: tls.crt } }
        keySecret: { name: {{ $name }}-client-prometheus, key: tls.key }
{{- end }}
