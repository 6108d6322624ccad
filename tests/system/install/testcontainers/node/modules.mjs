// The Kafka module of Testcontainers for Node starts the image; a record goes in and comes out.
import { execSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { KafkaContainer } from "@testcontainers/kafka";
import { Kafka, logLevel } from "kafkajs";

async function check(name, container, port, login) {
  const began = Date.now();
  const started = await container.start();
  const took = Date.now() - began;
  try {
    const kafka = new Kafka({ brokers: [`${started.getHost()}:${started.getMappedPort(port)}`], logLevel: logLevel.NOTHING, ...login });
    const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: "readers", maxWaitTimeInMs: 100 })];
    await producer.connect();
    await producer.send({ topic: "words", messages: [{ value: name }] });
    await consumer.subscribe({ topic: "words", fromBeginning: true });
    const read = await new Promise((resolve) => consumer.run({ eachMessage: async ({ message }) => resolve(message.value.toString()) }));
    await Promise.all([producer.disconnect(), consumer.disconnect()]);
    if (read !== name) throw new Error(`${name}: read ${read}`);
    console.log(`${name}: started in ${took} ms, a record in and out`);
  } finally {
    await started.stop();
  }
}

execSync("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost -keyout key.pem -out ca.pem" +
  " && openssl pkcs12 -export -inkey key.pem -in ca.pem -passout pass:of-store -out server.pfx", { stdio: "pipe" });

await check("KRaft", new KafkaContainer(process.env.IMAGE), 9093, {});
await check("KRaft, SCRAM over TLS",
  new KafkaContainer(process.env.IMAGE).withSaslSslListener({
    port: 9096,
    sasl: { mechanism: "SCRAM-SHA-512", user: { name: "alice", password: "secret" } },
    keystore: { content: readFileSync("server.pfx"), passphrase: "of-store" },
  }),
  9096, { ssl: { ca: [readFileSync("ca.pem")] }, sasl: { mechanism: "scram-sha-512", username: "alice", password: "secret" } });
