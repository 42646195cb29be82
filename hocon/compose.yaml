# Three servers on one machine, for development and tests. There is no TLS. Needs Docker Compose 2.23.1 or later.
#
#   dotnet publish src/Akka.Zab.Server --os linux -t:PublishContainer -p:LocalRegistry=Docker
#   cd hocon
#   (umask 077; echo "ZAB_SECRET=$(openssl rand -hex 24)" > .env)
#   docker compose up --wait
#   docker compose exec zab1 ./zab status
#
# In PowerShell, the third line is: Set-Content .env "ZAB_SECRET=$(New-Guid)"
# For a superuser, add ZAB_ADMIN_DIGEST=admin:HASH to .env; see src/docs/operate/security.md.
# "docker compose down --volumes" deletes the data and the backups.
#
# Other services connect to zab1:2181,zab2:2181,zab3:2181, and programs on this machine to the ports 2181 to 2183 of
# 127.0.0.1. More: src/docs/operate/deployment.md
name: zab

x-environment: &environment
  ZAB_SECRET: ${ZAB_SECRET:?set it to at least 16 random characters, for example in the file .env}
  # The superuser, as admin:HASH. Without it there is none.
  ZAB_ADMIN_DIGEST: ${ZAB_ADMIN_DIGEST:-}
  # For commands in a container.
  ZAB_SERVERS: zab1:2181,zab2:2181,zab3:2181

x-server: &server
  image: &image akka-zab
  restart: unless-stopped
  depends_on:
    prepare-volumes: { condition: service_completed_successfully }
  configs:
    - { source: settings, target: /etc/zab/zab.conf }
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Without a limit, each server would size its tree by the whole machine's memory.
  mem_limit: 1g
  healthcheck:
    # This needs a session, which a server grants only while it has a leader.
    test: [CMD, ./zab, members, list, --servers, "127.0.0.1:2181"]
    interval: 15s
    start_period: 2m

services:
  # A new named volume belongs to root. This gives the volumes to the image's user, and exits.
  prepare-volumes:
    image: *image
    user: "0"
    entrypoint: [install, -d, --mode=700, --owner=1654, --group=1654, /data1, /data2, /data3, /backups]
    network_mode: none
    volumes: ["data1:/data1", "data2:/data2", "data3:/data3", "backups:/backups"]
  zab1:
    <<: *server
    environment:
      <<: *environment
      ZAB_ID: "1"
    ports: ["127.0.0.1:2181:2181"]
    volumes: ["data1:/data", "backups:/backups"]
  zab2:
    <<: *server
    environment:
      <<: *environment
      ZAB_ID: "2"
    ports: ["127.0.0.1:2182:2181"]
    volumes: ["data2:/data", "backups:/backups"]
  zab3:
    <<: *server
    environment:
      <<: *environment
      ZAB_ID: "3"
    ports: ["127.0.0.1:2183:2181"]
    volumes: ["data3:/data", "backups:/backups"]

volumes:
  data1:
  data2:
  data3:
  backups:

configs:
  settings:
    # "$$" leaves a variable to the server.
    content: |
      akka.zab {
        server-id = $${ZAB_ID}
        secret = $${ZAB_SECRET}
        data-dir = "/data"
        backup.folder = "/backups"
        members = [
          { id = 1, address = "akka.tcp://zab@zab1:4051" }
          { id = 2, address = "akka.tcp://zab@zab2:4051" }
          { id = 3, address = "akka.tcp://zab@zab3:4051" }
        ]
        client-port { host = "0.0.0.0", port = 2181, max-request = 1048575b }
        acl { super-digest = $${?ZAB_ADMIN_DIGEST}, inherit = on }
        enforce-quota = on
      }
      akka.remote.dot-netty.tcp.hostname = "::"
      akka.cluster.seed-nodes = []
