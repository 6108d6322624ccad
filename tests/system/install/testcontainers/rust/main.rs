//! The module `kafka::apache` of Testcontainers for Rust starts the image; a record goes in and comes out.
use rskafka::client::partition::{Compression, UnknownTopicHandling};
use rskafka::client::{ClientBuilder, Credentials, SaslConfig};
use rskafka::record::Record;
use testcontainers_modules::kafka::apache::{Kafka, KAFKA_PORT};
use testcontainers_modules::testcontainers::core::{CmdWaitFor, ExecCommand};
use testcontainers_modules::testcontainers::{runners::AsyncRunner, ImageExt};

const SCRAM: [(&str, &str); 3] = [
    ("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "BROKER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT"),
    ("KAFKA_SASL_ENABLED_MECHANISMS", "SCRAM-SHA-256"),
    ("KAFKA_LISTENER_NAME_PLAINTEXT_SCRAM-SHA-256_SASL_JAAS_CONFIG", "org.apache.kafka.common.security.scram.ScramLoginModule required;"),
];
const ADD_USER: &str = "/opt/kafka/bin/kafka-configs.sh --bootstrap-server localhost:9093 --alter --entity-type users \
                        --entity-name alice --add-config SCRAM-SHA-256=[password=secret]";

async fn check(name: &str, variables: &[(&str, &str)]) -> Result<(), Box<dyn std::error::Error>> {
    let image = std::env::var("IMAGE")?;
    let (repository, tag) = image.rsplit_once(':').ok_or("IMAGE has no tag")?;
    let mut request = Kafka::default().with_name(repository).with_tag(tag);
    for (variable, value) in variables {
        request = request.with_env_var(*variable, *value);
    }
    let began = std::time::Instant::now();
    let container = request.start().await?;
    let took = began.elapsed();
    let mut builder = ClientBuilder::new(vec![format!("127.0.0.1:{}", container.get_host_port_ipv4(KAFKA_PORT).await?)]);
    if !variables.is_empty() {
        container.exec(ExecCommand::new(ADD_USER.split(' ')).with_cmd_ready_condition(CmdWaitFor::exit_code(0))).await?;
        builder = builder.sasl_config(SaslConfig::ScramSha256(Credentials::new("alice".into(), "secret".into())));
    }
    let client = builder.build().await?;
    client.controller_client()?.create_topic("words", 1, 1, 5000).await?;
    let partition = client.partition_client("words", 0, UnknownTopicHandling::Retry).await?;
    let record = Record { key: None, value: Some(name.into()), headers: Default::default(), timestamp: Default::default() };
    partition.produce(vec![record.clone()], Compression::NoCompression).await?;
    let (read, _) = partition.fetch_records(0, 1..1 << 20, 5000).await?;
    assert_eq!(read[0].record.value, record.value);
    println!("{name}: started in {} ms, a record in and out", took.as_millis());
    Ok(())
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    check("apache::Kafka", &[]).await?;
    check("apache::Kafka, SCRAM", &SCRAM).await
}
