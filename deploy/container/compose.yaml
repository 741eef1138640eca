# Three servers: three heads, two copies, the console on port 8080, and S3 on port 9000.
#
#   docker compose -f deploy/container/compose.yaml up --detach
#   docker compose -f deploy/container/compose.yaml logs server-1     # the password and an S3 key
#   docker compose -f deploy/container/compose.yaml exec server-1 dfsctl doctor
#
# All three run on one machine, so use this for trials only.
name: zdfs-servers

x-server: &server
  image: zdfs
  init: true
  restart: unless-stopped
  stop_grace_period: 20s

# These wait for the invitation. They must not wait until server-1 is healthy, because it needs one
# of them for that after a restart.
x-later-server: &later-server
  <<: *server
  entrypoint:
    [sh, -c, 'until [ -s /etc/zdfs/public/invitation ]; do sleep 1; done; exec dfsd "$$@"', sh]
  command: [server, --data, /var/lib/zdfs, --join, "@/etc/zdfs/public/invitation"]
  depends_on: {server-1: {condition: service_started}}

services:
  server-1:
    <<: *server
    build: {context: ../.., dockerfile: deploy/container/Dockerfile}
    command: [server, --data, /var/lib/zdfs, --invitation-file, /etc/zdfs/public/invitation]
    ports: ["8080:8080", "9000:9000"]
    volumes: ["server-1:/var/lib/zdfs", "invitation:/etc/zdfs/public"]
    networks: {cluster: {ipv4_address: 172.28.8.11}}
  server-2:
    <<: *later-server
    volumes: ["server-2:/var/lib/zdfs", "invitation:/etc/zdfs/public:ro"]
    networks: {cluster: {ipv4_address: 172.28.8.12}}
  server-3:
    <<: *later-server
    volumes: ["server-3:/var/lib/zdfs", "invitation:/etc/zdfs/public:ro"]
    networks: {cluster: {ipv4_address: 172.28.8.13}}

networks:
  cluster:
    ipam: {config: [{subnet: 172.28.8.0/24}]}

volumes:
  invitation:
  server-1:
  server-2:
  server-3:
