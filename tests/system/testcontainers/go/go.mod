module modules

go 1.24

require (
	github.com/segmentio/kafka-go v0.4.49
	github.com/testcontainers/testcontainers-go v0.40.0
	github.com/testcontainers/testcontainers-go/modules/kafka v0.40.0
)
