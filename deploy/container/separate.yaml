# Three heads and three storage nodes, each in its own container, with keys and users:
#
#   docker compose -f deploy/container/separate.yaml up --detach
#   docker compose -f deploy/container/separate.yaml exec head-1 cat /etc/zdfs/keys/first-password
#   docker compose -f deploy/container/separate.yaml exec head-1 dfsctl login admin
#
# Addresses are fixed, for heads and nodes tell each other where they are. All in one place this is
# for trying things out: where it matters, each of them is a machine.
name: zdfs

x-all: &all
  image: zdfs
  init: true
  restart: unless-stopped
  environment: &environment
    DFS_BROKER: tcp://172.28.7.11:7000,tcp://172.28.7.12:7000,tcp://172.28.7.13:7000
    DFS_CONFIG: /etc/zdfs/public/cluster.pub  # for dfsctl
    XDG_STATE_HOME: /tmp  # likewise

x-healthy: &healthy
  interval: 5s
  timeout: 2s
  retries: 5
  start_period: 30s

x-head: &head
  <<: *all
  healthcheck:
    <<: *healthy
    test: [CMD, bash, -c, "exec 3<>/dev/tcp/$$(hostname -i)/7000"]

x-later-head: &later-head
  <<: *head
  depends_on: {head-1: {condition: service_healthy}}

x-storage: &storage
  <<: *all
  depends_on: {head-1: {condition: service_healthy}}
  environment:
    <<: *environment
    DFSD_CONFIG: /etc/zdfs/public/cluster.pub
  healthcheck:
    <<: *healthy
    test: [CMD, bash, -c, "exec 3<>/dev/tcp/$$(hostname -i)/7100"]

services:
  head-1:
    <<: *head
    build: {context: ../.., dockerfile: deploy/container/Dockerfile}
    entrypoint: [first_head.sh]
    command: [--data, /var/lib/zdfs/head, --listen, "tcp://172.28.7.11:7000",
              --keys, /etc/zdfs/keys, --first-password-file, /etc/zdfs/keys/first-password,
              --node-join, open]
    environment:
      <<: *environment
      DFS_JOIN: tcp://172.28.7.12:7000,tcp://172.28.7.13:7000  # should it ever lose its data
    volumes: ["head-1:/var/lib/zdfs", "keys:/etc/zdfs/keys", "public:/etc/zdfs/public"]
    networks: {cluster: {ipv4_address: 172.28.7.11}}
  head-2:
    <<: *later-head
    command: [head, --data, /var/lib/zdfs/head, --listen, "tcp://172.28.7.12:7000",
              --keys, /etc/zdfs/keys, --join, "tcp://172.28.7.11:7000,tcp://172.28.7.13:7000"]
    volumes: ["head-2:/var/lib/zdfs", "keys:/etc/zdfs/keys:ro", "public:/etc/zdfs/public:ro"]
    networks: {cluster: {ipv4_address: 172.28.7.12}}
  head-3:
    <<: *later-head
    command: [head, --data, /var/lib/zdfs/head, --listen, "tcp://172.28.7.13:7000",
              --keys, /etc/zdfs/keys, --join, "tcp://172.28.7.11:7000,tcp://172.28.7.12:7000"]
    volumes: ["head-3:/var/lib/zdfs", "keys:/etc/zdfs/keys:ro", "public:/etc/zdfs/public:ro"]
    networks: {cluster: {ipv4_address: 172.28.7.13}}
  storage-1:
    <<: *storage
    command: [storage, --data, /var/lib/zdfs/storage, --listen, "tcp://172.28.7.21:7100",
              --host, host-1]
    volumes: ["storage-1:/var/lib/zdfs", "public:/etc/zdfs/public:ro"]
    networks: {cluster: {ipv4_address: 172.28.7.21}}
  storage-2:
    <<: *storage
    command: [storage, --data, /var/lib/zdfs/storage, --listen, "tcp://172.28.7.22:7100",
              --host, host-2]
    volumes: ["storage-2:/var/lib/zdfs", "public:/etc/zdfs/public:ro"]
    networks: {cluster: {ipv4_address: 172.28.7.22}}
  storage-3:
    <<: *storage
    command: [storage, --data, /var/lib/zdfs/storage, --listen, "tcp://172.28.7.23:7100",
              --host, host-3]
    volumes: ["storage-3:/var/lib/zdfs", "public:/etc/zdfs/public:ro"]
    networks: {cluster: {ipv4_address: 172.28.7.23}}

networks:
  cluster:
    ipam: {config: [{subnet: 172.28.7.0/24}]}

volumes:
  keys:
  public:
  head-1:
  head-2:
  head-3:
  storage-1:
  storage-2:
  storage-3:
