# Starts a Redis server and a worker. In the folder where bokisim is installed, run:
#   QUEUE_PASSWORD=... docker compose up
# The password becomes part of a URL, so use only letters and digits.
services:
  queue:
    image: redis:7
    command: [redis-server, --requirepass, "${QUEUE_PASSWORD:?}", --save, ""]
    ports: ["6379:6379"]
  worker:
    image: node:24
    init: true
    working_dir: /bokisim
    volumes: [".:/bokisim:ro"]
    environment: { BOKISIM_QUEUE: "redis://:${QUEUE_PASSWORD:?}@queue:6379" }
    command: [node_modules/.bin/bokisim, work]
    depends_on: [queue]
    restart: always
