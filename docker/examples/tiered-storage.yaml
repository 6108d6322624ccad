# A trial of tiered storage: one node and an S3 server. See docs/operations/tiered-storage.md.
#   docker compose -f tiered-storage.yaml up
#   jackdaw topic create orders -c remote.storage.enable=true -c local.retention.ms=10000
# The bootstrap server is localhost:9092, and the console is on http://localhost:9680.
name: jackdaw-tiered

services:
  jackdaw:
    image: ${JACKDAW_IMAGE:-jackdaw}
    ports: ["127.0.0.1:9092:9092", "127.0.0.1:9680:9680"]
    volumes: ["jackdaw:/var/lib/kafka/data"]
    environment:
      KAFKA_LISTENERS: PLAINTEXT://:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:9092
      KAFKA_JACKDAW_CONSOLE_LISTENERS: http://:9680
      KAFKA_JACKDAW_REMOTE_STORAGE_URL: s3://tiered
      KAFKA_JACKDAW_REMOTE_STORAGE_ENDPOINT: http://s3:9000
      AWS_ACCESS_KEY_ID: trial
      AWS_SECRET_ACCESS_KEY: trial-secret
      # Short intervals, so that records move to the bucket within seconds.
      KAFKA_REMOTE_LOG_MANAGER_TASK_INTERVAL_MS: 2000
      KAFKA_LOG_RETENTION_CHECK_INTERVAL_MS: 2000

  # Each directory in /data is a bucket.
  s3:
    image: rclone/rclone:1.73.3
    command: [serve, s3, "--addr=:9000", "--auth-key=trial,trial-secret", /data]
    volumes: ["bucket:/data/tiered"]

volumes:
  jackdaw:
  bucket:
