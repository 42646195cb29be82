{{/* The servers' zab.conf, with the protections of "zab init". */}}
{{- define "zab.settings" -}}
include required(file("/etc/zab/members.conf"))
akka.zab {
  name = {{ include "zab.name" . | quote }}
  # Pod 0 is server 1.
  server-id = auto
  reconfig = on
  # A copy of the secret in another namespace must not pass for these servers.
  secret = ${ZAB_SECRET}${NAMESPACE}
  require-secret = on

  data-dir = "/data"
  backup.folder = "/backups"
  enforce-quota = on

  client-port {
    enabled = {{ ternary "on" "off" .Values.plaintext }}
    max-request = 1048575b
    tls { enabled = on, authorities = "/etc/zab-tls/ca.crt" }
  }
  acl {
    super-certificate = "CN=admin"
    # Without the variable, no password is the superuser's.
    super-digest = ${?ZAB_ADMIN_DIGEST}
    inherit = on
  }
  admin {
    host = "0.0.0.0", port = 8080, secure = on
    roles.monitor = ["x509:CN=prometheus"]
    default-role = none
  }
}
{{- with .Values.seedNodesFor }}
akka.zab.system-name = {{ quote . }}
{{- else }}
akka.cluster.seed-nodes = []
{{- end }}
akka.remote.dot-netty.tcp {
  # The pod's DNS name does not resolve yet when the pod starts, so listen on all addresses.
  hostname = "::"
  enable-ssl = true
  ssl {
    certificate.path = "/etc/zab-tls"
    authorities = "/etc/zab-tls/ca.crt"
    validate-certificate-hostname = on
  }
}
{{ .Values.settings }}
{{- end }}
