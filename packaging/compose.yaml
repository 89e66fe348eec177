# Three nodes on one machine, to try Bellwether in containers. From this directory:
#
#   docker compose up -d                            the nodes create the cluster within seconds
#   docker compose cp n1:/data/admin.password .     the password of the user admin
#   docker compose cp n1:/data/ca.pem .
#   redis-cli --tls --cacert ca.pem --user admin --askpass -p 6401 set greeting hello
#
# To declare users, settings and backups, see docs/unattended-start.md.
x-container: &container
  image: localhost/bellwether:0.7.0
  stop_grace_period: 30s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges"]
  mem_limit: 1g

x-node: &node
  <<: *container
  # Also after a reboot. A node that needs an operator refuses each start, and its log says why.
  restart: unless-stopped
  depends_on:
    setup: {condition: service_completed_successfully}

x-options: &options
  BELLWETHER_BOOTSTRAP: "true"
  BELLWETHER_DROP_IN: "true"
  BELLWETHER_JOIN: n1:7401,n2:7401,n3:7401
  BELLWETHER_REJOIN: "true"
  BELLWETHER_LISTEN: 0.0.0.0
  BELLWETHER_CA_KEY_FILE: /secrets/ca.key

services:
  setup:
    <<: *container
    command: [ca, create, --if-missing, /data]
    volumes: ["secrets:/data"]
  n1:
    <<: *node
    environment:
      <<: *options
      BELLWETHER_ADVERTISE_HTTP: n1:7401
      BELLWETHER_ADVERTISE_PEER: n1:7501
    volumes: ["n1:/data", "secrets:/secrets:ro"]
    ports: ["127.0.0.1:7401:7401", "127.0.0.1:6401:6401"]
  n2:
    <<: *node
    environment:
      <<: *options
      BELLWETHER_ADVERTISE_HTTP: n2:7401
      BELLWETHER_ADVERTISE_PEER: n2:7501
    volumes: ["n2:/data", "secrets:/secrets:ro"]
    ports: ["127.0.0.1:7402:7401", "127.0.0.1:6402:6401"]
  n3:
    <<: *node
    environment:
      <<: *options
      BELLWETHER_ADVERTISE_HTTP: n3:7401
      BELLWETHER_ADVERTISE_PEER: n3:7501
    volumes: ["n3:/data", "secrets:/secrets:ro"]
    ports: ["127.0.0.1:7403:7401", "127.0.0.1:6403:6401"]

volumes:
  secrets:
  n1:
  n2:
  n3:
