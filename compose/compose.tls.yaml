# Turns on mutual TLS to both servers, with a generated certificate authority. Use it together with compose.yaml:
#
#   docker compose -f compose/compose.yaml -f compose/compose.tls.yaml run --rm coordinator
x-gleaner: &tls
  environment:
    GLEANER_BROKER_FILE: /run/secrets/broker-uri-tls
    GLEANER_LEDGER_FILE: /run/secrets/ledger-uri-tls
    GLEANER_COMPOSE_FROM_BROKER_FILE: /run/secrets/from-broker-uri-tls

services:
  coordinator:
    <<: *tls

  monitor:
    <<: *tls

  worker:
    <<: *tls

  rabbitmq:
    volumes:
      - ./rabbitmq-tls.conf:/etc/rabbitmq/conf.d/30-tls.conf:ro
    ports: ["127.0.0.1:${RABBITMQ_TLS_PORT:-5671}:5671"]
    healthcheck:
      test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/5671"]

  redis:
    command: [redis-server, /etc/redis/redis-tls.conf]
    volumes:
      - ./redis-tls.conf:/etc/redis/redis-tls.conf:ro
    healthcheck:
      test: [CMD-SHELL, "redis-cli --user health --pass none --no-auth-warning --tls --cacert /run/secrets/ca.pem --cert /run/secrets/certificate.pem --key /run/secrets/key.pem ping | grep -qx PONG"]
