# One Job on a RabbitMQ and a Redis of its own: a coordinator fills it, PARALLELISM workers run a command for each item.
#
#   docker compose up                       # builds, starts, shows progress and results; returns at the Job's end, leaving the servers up
#   docker compose run --rm coordinator     # the same with the results alone, and it ends with the Job's exit code
#   docker compose down -v                  # forgets the Job, the servers' data and the passwords
#
# Your own Job: a file of items and a command, in the folder FOLDER, which the workers see as theirs.
#
#   JOB=mine FOLDER=$PWD ITEMS=names.txt COMMAND='./process {}' docker compose run --rm coordinator
#
# Where the command writes files there, RUN_AS=$(id -u):$(id -g) makes them yours. COMMAND_IMAGE=python:3.13 runs it in that image.
#
# docs/guides/compose-and-images.md says what else can be set.
name: gleaner

x-gleaner: &gleaner
  read_only: true
  tmpfs: /tmp
  cap_drop: [ALL]
  security_opt: [no-new-privileges:true]
  # Reaps what a handler leaves behind; the signal to stop goes through.
  init: true
  # The coordinator moves the workers' --output files into place, so both run as the same user.
  user: ${RUN_AS:-65532:65532}
  environment:
    GLEANER_BROKER_FILE: /run/secrets/broker-uri
    GLEANER_LEDGER_FILE: /run/secrets/ledger-uri
    # Long items survive an outage of Redis. Nobody reports a worker's death here, so its items may wait this long.
    GLEANER_MAX_LEASE: ${MAX_LEASE:-3m}
    # From these two, the coordinator and the workers know whether to wait for each other.
    GLEANER_COMPOSE_WORKERS: ${PARALLELISM:-4}
    GLEANER_COMPOSE_FILL_OPTIONS: ${FILL_OPTIONS:-}

services:
  coordinator:
    <<: *gleaner
    image: ${GLEANER_COORDINATOR_IMAGE:-gleaner-coordinator}
    build: {context: .., dockerfile: packaging/images/Dockerfile, target: coordinator}
    # Built where it is missing, from the sources; no registry is asked for it.
    pull_policy: never
    command: fill --job ${JOB:-sample} --items "${ITEMS:-sample.txt}" --follow --await-servers 1m --ui-address 0.0.0.0:${PAGE_PORT:-4577} ${FILL_OPTIONS:---chunk=32}
    working_dir: /work
    depends_on:
      worker: {condition: service_started}
    volumes:
      - gleaner-secrets:/run/secrets:ro
      - "${FOLDER:-.}:/work"
      - coordinator:/var/lib/gleaner
    # Of the page. The same on both sides, or the link that it prints would name another one.
    ports: ["127.0.0.1:${PAGE_PORT:-4577}:${PAGE_PORT:-4577}"]
    # Its exit code is the Job's outcome.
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
    # 0, the Job is complete, stays out. 1 is worth a new start. 2 and 3 are not: they cannot be told apart here, and end after six.
    restart: on-failure:6
    # The time to drain, 20 s, and to give back what is not finished.
    stop_grace_period: 45s

  rabbitmq:
    # The minor version is pinned, because RabbitMQ cannot skip one when it opens an existing volume.
    image: ${RABBITMQ_IMAGE:-rabbitmq:4.3-management}
    user: rabbitmq
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]
    # The node's name, and so its folder in the volume.
    hostname: rabbitmq
    depends_on:
      secrets: {condition: service_completed_successfully}
    volumes:
      - rabbitmq-secrets:/run/secrets:ro
      - ./rabbitmq.conf:/etc/rabbitmq/conf.d/20-gleaner.conf:ro
      - rabbitmq:/var/lib/rabbitmq
    ports: ["127.0.0.1:${RABBITMQ_PORT:-5672}:5672", "127.0.0.1:${MANAGEMENT_PORT:-15672}:15672"]
    # The port is opened last, when all queues are there.
    healthcheck:
      test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/5672"]
      interval: 3s
      timeout: 5s
      retries: 60
    restart: unless-stopped
    stop_grace_period: 60s
    # `up` shows the Job; `docker compose logs rabbitmq` shows this.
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

  # Makes passwords and certificates at the first start, each server's and the clients' in a volume of their own. Then there is nothing to do.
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

  # Prepares the volumes for RUN_AS and COMMAND_IMAGE.
  prepare:
    extends: {file: "worker${COMMAND_IMAGE:+.any-image}.yaml", service: prepare}
    image: ${GLEANER_WORKER_IMAGE:-gleaner-worker}
    pull_policy: never
    user: root
    read_only: true
    cap_drop: [ALL]
    cap_add: [CHOWN, DAC_OVERRIDE]
    security_opt: [no-new-privileges:true]
    network_mode: none
    entrypoint: [/prepare-volumes]
    environment:
      RUN_AS: ${RUN_AS:-65532:65532}
    volumes:
      - ./prepare-volumes:/prepare-volumes:ro
      - coordinator:/state
      - program:/program
    restart: "no"

volumes:
  coordinator:
  program:
  rabbitmq:
  redis:
  gleaner-secrets:
  rabbitmq-secrets:
  redis-secrets:
