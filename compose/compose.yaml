# Runs one Job on its own RabbitMQ and Redis. A coordinator fills the queue, and PARALLELISM workers run a command for each item.
#
#   docker compose up                       # shows progress and results until the Job ends, and leaves the servers running
#   docker compose run --rm coordinator     # prints only the results, and exits with the Job's code
#   docker compose up -d monitor            # serves one page and one set of metrics for all Jobs
#   docker compose down -v                  # deletes the Job, its message log, the servers' data and the passwords
#
# To run your own Job, name a file of items and a command. Both are relative to FOLDER, which is the workers' working directory.
#
#   JOB=mine FOLDER=$PWD ITEMS=names.txt FILL_OPTIONS=--update COMMAND='sha256sum {}' docker compose run --rm coordinator
#
# Repeat that line after a failure or with a longer list. It runs the items that are new or have failed. With
# FILL_OPTIONS=--redo-all, it runs all items again.
#
# With FILL_OPTIONS='--from-queue NAME', the items are the messages of a queue. See docs/guides/from-queue.md.
#
# If the command writes files there, set RUN_AS=$(id -u):$(id -g) so that you own them. COMMAND_IMAGE=python:3.13 runs the command in that
# image.
#
# docs/guides/compose-and-images.md lists the other variables.
name: gleaner

x-gleaner: &gleaner
  read_only: true
  tmpfs: /tmp
  cap_drop: [ALL]
  security_opt: [no-new-privileges:true]
  # An init process reaps the orphans of commands, and forwards signals.
  init: true
  # The coordinator moves the workers' --output files into place, so both run as the same user.
  user: ${RUN_AS:-65532:65532}
  environment:
    GLEANER_BROKER_FILE: /run/secrets/broker-uri
    GLEANER_LEDGER_FILE: /run/secrets/ledger-uri
    # Long items survive an outage of Redis. Nobody reports a worker's death here, so its items may wait this long.
    GLEANER_MAX_LEASE: ${MAX_LEASE:-3m}
    # These two variables tell the coordinator and the workers whether to wait for each other.
    GLEANER_COMPOSE_WORKERS: ${PARALLELISM:-4}
    GLEANER_COMPOSE_FILL_OPTIONS: ${FILL_OPTIONS:-}
    # Compose drops backslashes from a service's command, and cuts it at an unquoted ; & | < or >, so Gleaner also gets the values whole.
    GLEANER_COMPOSE_COMMAND: ${COMMAND:-}
    GLEANER_COMPOSE_JOB: ${JOB:-}
    GLEANER_COMPOSE_WORKER_OPTIONS: ${WORKER_OPTIONS:-}
    # These are the defaults of --from-broker-file, and of the folder of --message-log.
    GLEANER_COMPOSE_FROM_BROKER_FILE: /run/secrets/from-broker-uri
    GLEANER_COMPOSE_MESSAGE_FOLDER: /var/lib/gleaner
    # `docker compose run` prints the link to the web page only if this is set.
    GLEANER_COMPOSE_PAGE_PORT: ${PAGE_PORT:-}
    # The Job reports results that were made in different folders or images.
    GLEANER_COMPOSE_FOLDER: ${FOLDER:-.}
    GLEANER_COMMAND_IMAGE: ${COMMAND_IMAGE:-${GLEANER_WORKER_IMAGE:-}}

services:
  coordinator:
    <<: *gleaner
    image: ${GLEANER_COORDINATOR_IMAGE:-gleaner-coordinator}
    build: {context: .., dockerfile: packaging/images/Dockerfile, target: coordinator}
    # The image is built from the sources if it is missing, and is never pulled.
    pull_policy: never
    command: fill --job ${JOB:-sample} --items "${ITEMS:-sample.txt}" --follow --await-servers 1m --ui-address 0.0.0.0:${PAGE_PORT:-4577} ${FILL_OPTIONS:---chunk=32}
    working_dir: /work
    depends_on:
      worker: {condition: service_started}
    volumes:
      - gleaner-secrets:/run/secrets:ro
      - "${FOLDER:-.}:/work"
      - coordinator:/var/lib/gleaner
    # The web page has the same port inside and outside the container, so that the printed link works.
    ports: ["127.0.0.1:${PAGE_PORT:-4577}:${PAGE_PORT:-4577}"]
    # The coordinator is not restarted, because its exit code reports the Job's outcome.
    restart: "no"

  worker:
    <<: *gleaner
    extends: {file: "worker${COMMAND_IMAGE:+.any-image}.yaml", service: worker}
    image: ${COMMAND_IMAGE:-${GLEANER_WORKER_IMAGE:-gleaner-worker}}
    command: --job ${JOB:-sample} --await-servers 1m ${WORKER_OPTIONS:-} -- ${COMMAND:-factor}
    working_dir: /work
    depends_on:
      prepare: {condition: service_completed_successfully}
      rabbitmq: {condition: service_healthy}
      redis: {condition: service_healthy}
    volumes:
      - gleaner-secrets:/run/secrets:ro
      - "${FOLDER:-.}:/work"
    # What /dev/shm holds counts towards the memory limit. Its default of 64 MB is too small for PyTorch's loaders.
    shm_size: "${WORKER_MEMORY:-512M}"
    deploy:
      replicas: ${PARALLELISM:-4}
      resources: {limits: {memory: "${WORKER_MEMORY:-512M}", pids: 256}}
    # A restart helps after exit code 1. Compose cannot tell that code from 2 and 3, so it limits the restarts for all three.
    restart: on-failure:6
    # This must exceed --drain plus --grace plus 1 s, which is 23 s by default.
    stop_grace_period: 45s
    # The restarts after a failed Job would bury the coordinator's advice. Read this log with `docker compose logs worker`.
    attach: false

  # Serves the page and the metrics of all Jobs. It starts only if it or its profile is named, and its log has the link.
  monitor:
    <<: *gleaner
    profiles: [monitor]
    image: ${GLEANER_COORDINATOR_IMAGE:-gleaner-coordinator}
    build: {context: .., dockerfile: packaging/images/Dockerfile, target: coordinator}
    pull_policy: never
    command: monitor --ui --ui-address 0.0.0.0:${MONITOR_PORT:-4579} --metrics 0.0.0.0:9464
    # The monitor uses none of a Job's variables, so that another Job does not replace its container.
    user: 65532:65532
    environment:
      GLEANER_BROKER_FILE: /run/secrets/broker-uri
      GLEANER_LEDGER_FILE: /run/secrets/ledger-uri
      # With this variable, advice names the commands of compose.
      GLEANER_COMPOSE_WORKERS: "0"
    depends_on:
      rabbitmq: {condition: service_healthy}
      redis: {condition: service_healthy}
    volumes:
      - gleaner-secrets:/run/secrets:ro
      # This volume keeps the page's key.
      - monitor:/var/lib/gleaner
    ports: ["127.0.0.1:${MONITOR_PORT:-4579}:${MONITOR_PORT:-4579}", "127.0.0.1:${METRICS_PORT:-9464}:9464"]
    restart: unless-stopped

  rabbitmq:
    # The minor version is pinned, because RabbitMQ cannot skip one when it opens an existing volume.
    image: ${RABBITMQ_IMAGE:-rabbitmq:4.3-management}
    user: rabbitmq
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]
    # The host name determines the name of RabbitMQ's node, and so its folder in the volume.
    hostname: rabbitmq
    # RabbitMQ reads its users only when it starts. Raise this number when make-secrets adds one, so that compose replaces the container.
    labels: {gleaner.io/definitions: "2"}
    depends_on:
      secrets: {condition: service_completed_successfully}
    volumes:
      - rabbitmq-secrets:/run/secrets:ro
      - ./rabbitmq.conf:/etc/rabbitmq/conf.d/20-gleaner.conf:ro
      - rabbitmq:/var/lib/rabbitmq
    ports: ["127.0.0.1:${RABBITMQ_PORT:-5672}:5672", "127.0.0.1:${MANAGEMENT_PORT:-15672}:15672"]
    # RabbitMQ opens this port last, when all queues are available.
    healthcheck:
      test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/5672"]
      interval: 3s
      timeout: 5s
      retries: 60
    restart: unless-stopped
    stop_grace_period: 60s
    # This keeps the log out of `docker compose up`. Read it with `docker compose logs rabbitmq`.
    attach: false

  redis:
    image: ${REDIS_IMAGE:-redis:8}
    user: redis
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]
    command: [redis-server, /etc/redis/redis.conf]
    depends_on:
      secrets: {condition: service_completed_successfully}
    volumes:
      - redis-secrets:/run/secrets:ro
      - ./redis.conf:/etc/redis/redis.conf:ro
      - redis:/data
    ports: ["127.0.0.1:${REDIS_PORT:-6379}:6379"]
    healthcheck:
      test: [CMD-SHELL, "redis-cli --user health --pass none --no-auth-warning ping | grep -qx PONG"]
      interval: 3s
      timeout: 5s
      retries: 60
    restart: unless-stopped
    attach: false

  # Generates passwords and certificates at the first start. Each server and the clients get theirs in a separate volume.
  secrets:
    image: ${RABBITMQ_IMAGE:-rabbitmq:4.3-management}
    user: root
    read_only: true
    tmpfs: /tmp
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]
    network_mode: none
    entrypoint: [/make-secrets, /secrets]
    volumes:
      - ./make-secrets:/make-secrets:ro
      - gleaner-secrets:/secrets/gleaner
      - rabbitmq-secrets:/secrets/rabbitmq
      - redis-secrets:/secrets/redis
    restart: "no"

  # Refuses a worker image of another release, and prepares the volumes for RUN_AS and COMMAND_IMAGE.
  prepare:
    extends: {file: "worker${COMMAND_IMAGE:+.any-image}.yaml", service: prepare}
    image: ${GLEANER_WORKER_IMAGE:-gleaner-worker}
    user: root
    read_only: true
    cap_drop: [ALL]
    cap_add: [CHOWN, DAC_OVERRIDE]
    security_opt: [no-new-privileges:true]
    network_mode: none
    entrypoint: [/prepare-volumes]
    environment:
      RUN_AS: ${RUN_AS:-65532:65532}
      COMMAND_IMAGE: ${COMMAND_IMAGE:-}
    volumes:
      - ./prepare-volumes:/prepare-volumes:ro
      - ./gleaner-release.sh:/gleaner-release.sh:ro
      - coordinator:/state
      - program:/program
    restart: "no"

volumes:
  coordinator:
  monitor:
  program:
  rabbitmq:
  redis:
  gleaner-secrets:
  rabbitmq-secrets:
  redis-secrets:
