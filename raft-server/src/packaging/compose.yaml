# Three nodes on one machine, without TLS: see docs/how-to/containers.md.
# Anyone who can reach a port has full access, so the ports are published on loopback only.
name: caxton

x-node: &node
  image: ${CAXTON_IMAGE:-caxton:0.2.0}
  # The image is built locally. An image of the same name in a public registry is not Caxton's.
  pull_policy: never
  environment:
    # A node with data ignores this. A node with an empty volume does not start if the cluster exists.
    CAXTON_BOOTSTRAP: "true"
    CAXTON_PEERS: n1=n1:7001/n1:7101,n2=n2:7001/n2:7101,n3=n3:7001/n3:7101
    CAXTON_DATA_DIR: /var/lib/caxton/data
    CAXTON_CLIENT_ADDRESS: 0.0.0.0:7001
    CAXTON_RAFT_ADDRESS: 0.0.0.0:7101
    CAXTON_ADMIN_ADDRESS: 0.0.0.0:7201
    CAXTON_ADMIN_PUBLIC_ORIGINS: http://localhost:7201,http://localhost:7202,http://localhost:7203,http://n1:7201,http://n2:7201,http://n3:7201
    CAXTON_INSECURE: "true"
    # For commands that are run with "docker compose exec".
    CAXTON_ADDRESSES: n1:7001,n2:7001,n3:7001
  healthcheck:
    # The image has no HTTP client.
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<> /dev/tcp/127.0.0.1/7201 &&
        printf 'GET /health/ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' >&3 &&
        head -n 1 <&3 | grep ' 200 '
    interval: 5s
    timeout: 5s
    start_period: 2m
  # The heap follows this limit: see docs/how-to/size-memory.md.
  mem_limit: 1g
  read_only: true
  # Netty loads its native libraries from /tmp.
  tmpfs: ["/tmp:exec,mode=1777"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  stop_grace_period: 1m

services:
  n1:
    <<: *node
    command: [server, --node-id, n1]
    ports: ["127.0.0.1:7001:7001", "127.0.0.1:7201:7201"]
    volumes: ["n1:/var/lib/caxton"]
  n2:
    <<: *node
    command: [server, --node-id, n2]
    ports: ["127.0.0.1:7002:7001", "127.0.0.1:7202:7201"]
    volumes: ["n2:/var/lib/caxton"]
  n3:
    <<: *node
    command: [server, --node-id, n3]
    ports: ["127.0.0.1:7003:7001", "127.0.0.1:7203:7201"]
    volumes: ["n3:/var/lib/caxton"]

volumes:
  n1:
  n2:
  n3:
