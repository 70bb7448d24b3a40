# Adds the service control, which runs applied Jobs and CronJobs as processes in its container. Use it together with compose.yaml:
#
#   docker compose -f compose/compose.yaml -f compose/compose.coordinator.yaml up -d control
#
# docs/guides/compose-and-images.md shows how to apply something.
services:
  control:
    image: ${GLEANER_COORDINATOR_IMAGE:-gleaner-coordinator}
    build: {context: .., dockerfile: packaging/images/Dockerfile, target: coordinator}
    command: [coordinator, --ui-address, "0.0.0.0:${CONTROL_PORT:-4578}"]
    pull_policy: never
    read_only: true
    tmpfs: /tmp
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]
    init: true
    depends_on:
      rabbitmq: {condition: service_healthy}
      redis: {condition: service_healthy}
    environment:
      GLEANER_BROKER_FILE: /run/secrets/broker-uri
      GLEANER_LEDGER_FILE: /run/secrets/ledger-uri
    volumes:
      - gleaner-secrets:/run/secrets:ro
      - control:/var/lib/gleaner
    ports: ["127.0.0.1:${CONTROL_PORT:-4578}:${CONTROL_PORT:-4578}"]
    restart: unless-stopped

volumes:
  control:
