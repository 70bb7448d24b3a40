# Three replicas of the shop, with PostgreSQL, RabbitMQ, Redis and exchange rates. Build the jar first: mvn -DskipTests package
# The passwords are only for trying this out. No server can be reached from outside this project's network.
name: shop

x-check: &check {interval: 2s, timeout: 5s, retries: 90}

services:
  shop:
    build: .
    deploy: {replicas: 3}
    read_only: true
    tmpfs: /tmp
    environment:
      GLEANER_BROKER: amqp://shop:example@rabbitmq
      GLEANER_LEDGER: redis://redis
      SPRING_DATASOURCE_URL: jdbc:postgresql://postgres/shop
      SPRING_DATASOURCE_USERNAME: shop
      SPRING_DATASOURCE_PASSWORD: example
      SPRING_HTTP_SERVICECLIENT_RATES_BASEURL: http://rates:8000
    # Each replica gets a free port, which `docker compose port --index 2 shop 8080` prints.
    ports: ["127.0.0.1::8080"]
    # The shop needs its database to start, but no other server.
    depends_on:
      postgres: {condition: service_healthy}
    healthcheck:
      <<: *check
      test: [CMD, bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/8080 && printf "GET /actuator/health/readiness HTTP/1.0\r\n\r\n" >&3 && grep -q UP <&3']
    # Running items get up to 20 s, and then open requests get up to 30 s.
    stop_grace_period: 60s

  # This stands in for another team's HTTP service.
  rates:
    image: eclipse-temurin:25-jre
    command: [jwebserver, --bind-address, 0.0.0.0, --directory, /rates, --output, none]
    volumes: ["./rates:/rates:ro"]

  postgres:
    image: ${POSTGRES_IMAGE:-postgres:17}
    environment: {POSTGRES_USER: shop, POSTGRES_PASSWORD: example}
    volumes: ["postgres:/var/lib/postgresql/data"]
    healthcheck:
      <<: *check
      test: [CMD, pg_isready, --host, 127.0.0.1, --username, shop]

  rabbitmq:
    image: rabbitmq:4.3-management
    hostname: rabbitmq
    environment: {RABBITMQ_DEFAULT_USER: shop, RABBITMQ_DEFAULT_PASS: example}
    volumes: ["rabbitmq:/var/lib/rabbitmq"]
    healthcheck:
      <<: *check
      test: [CMD, bash, -c, "</dev/tcp/127.0.0.1/5672"]

  redis:
    image: redis:8
    command: [redis-server, --appendonly, "yes", --appendfsync, always, --maxmemory-policy, noeviction]
    volumes: ["redis:/data"]

volumes:
  postgres:
  rabbitmq:
  redis:
