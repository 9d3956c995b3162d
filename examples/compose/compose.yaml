# A shop: an API takes orders, and workers charge them. make_images.py assembles the images.
name: shop

x-app: &app
  image: shop-app
  restart: on-failure
  environment:
    DATABASE: host=db user=postgres connect_timeout=2 tcp_user_timeout=2000 keepalives_idle=1 keepalives_interval=1
    QUEUE: queue
  depends_on:
    db: {condition: service_healthy}
    queue: {condition: service_healthy}

services:
  db:
    image: shop-db
    restart: always
    volumes: [database:/var/lib/postgresql]
    healthcheck: {test: [CMD, pg_isready, -h, db], interval: 1s}

  queue:
    image: shop-queue
    restart: always
    command: [--dir, /data, --protected-mode, "no", --appendonly, "yes", --appendfsync, always]
    volumes: [queue:/data]
    healthcheck: {test: [CMD, redis-cli, -e, get, health], interval: 1s}

  api:
    <<: *app
    command: [python3, api.py]

  worker:
    <<: *app
    command: [python3, worker.py]
    deploy: {replicas: 2}

  test:
    image: shop-test
    depends_on: [api]

volumes:
  database:
  queue:

x-atomix:
  time: 10s
  services:
    db:
      prepare: start-db create  # once, and not in each run
