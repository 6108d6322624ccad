/// <reference lib="esnext.disposable" />

export interface ClusterOptions {
  /** The number of nodes. Default: 1. */
  nodes?: number;
  /** Topics to create, by name or with their partition counts. */
  topics?: string[] | Record<string, number>;
  /** Additional listeners, such as `SASL_SSL://localhost` or `DOCKER://host.docker.internal`. */
  listeners?: string[];
  /** Broker settings. */
  overrides?: Record<string, string | number | boolean>;
  /** Keeps the data and the server logs in this directory. By default, they are deleted when the cluster stops. */
  dir?: string;
}

export interface ClusterNode {
  id: number;
  address: string;
  /** Null if the node is stopped. */
  pid: number | null;
  state: 'running' | 'paused' | 'stopped';
}

export interface Cluster extends AsyncDisposable {
  /** The brokers' addresses, separated by commas. */
  readonly bootstrapServers: string;
  /** The same addresses as an array, for KafkaJS. */
  readonly brokers: string[];
  /** The bootstrap servers of each additional listener, by its name in upper case. */
  readonly listeners: Record<string, string>;
  /** The URL of the first running node, so it can change after a node command. */
  readonly schemaRegistryUrl: string;
  /** The URL of the first running node. */
  readonly consoleUrl: string;
  readonly dir: string;

  /** Returns the current state of each node. */
  nodes(): Promise<ClusterNode[]>;
  /** Shuts a node down gracefully. */
  stop(nodeId: number): Promise<void>;
  /** Crashes a node with SIGKILL. Leadership moves sooner than in Kafka, so use `pause` to test timeouts. */
  kill(nodeId: number): Promise<void>;
  /** Restarts a stopped or killed node, with the same data and ports. */
  start(nodeId: number): Promise<void>;
  /** Freezes a node with SIGSTOP. Its connections stay open, but it does not respond. */
  pause(nodeId: number): Promise<void>;
  /** Resumes a paused node. */
  resume(nodeId: number): Promise<void>;
  /** Stops the cluster. Rejects if a node has exited unexpectedly. */
  close(): Promise<void>;
}

/** Starts a private cluster on free loopback ports. It stops at `close()`, or when this process exits. */
export function startCluster(options?: ClusterOptions): Promise<Cluster>;
