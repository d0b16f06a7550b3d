# Two containers, of which one runs the command, with the key in Valkey. Put the archive of Highlander and the Containerfile beside
# this file, and start it with a password that needs no escapes in a URL:
#
#   REDIS_PASSWORD=$(openssl rand -hex 16) docker compose -f compose-redis.yaml up --build
#
# The first start waits 12.5 s, and so does each start after a restart of Valkey.
services:
  valkey:
    image: docker.io/valkey/valkey:9
    # The append-only file keeps pauses and the records of jobs. Locks need no persistence.
    command: ["valkey-server", "--requirepass", "${REDIS_PASSWORD:?}", "--appendonly", "yes", "--appendfsync", "always"]
    volumes: ["valkey:/data"]
    restart: always

  mail-relay:
    build: {context: ., dockerfile: Containerfile}
    deploy: {replicas: 2}
    environment:
      HIGHLANDER_KEY: mail-relay
      # servers=1 states that this server never has a replica.
      HIGHLANDER_LOCKS: "redis://:${REDIS_PASSWORD:?}@valkey?servers=1"
    init: true
    read_only: true
    restart: always
    # A stop takes the grace (10 s) and at most a lease (10 s).
    stop_grace_period: 25s

volumes:
  valkey:
