"""Producers, consumers and a committer that run while nodes fail or restart, and check their histories afterwards."""
from support import history
from support.three_nodes import NODES

TOPIC = 'numbers'
SETTINGS = ('broker.session.timeout.ms=1500', 'replica.lag.time.max.ms=2000', 'log.segment.bytes=4194304',
            'metadata.log.segment.bytes=8388608')
# A client waits for a minute for a node that says nothing. Nobody has to here.
CLIENT = {'socket.timeout.ms': '1500'}


class Clients:
    def __init__(self, cluster):
        self.cluster = cluster
        self.writers = [history.Writer(cluster.servers(), TOPIC, partition, 0.01, CLIENT) for partition in range(len(NODES))]
        self.readers = [history.Reader(cluster, TOPIC, partition) for partition in range(len(NODES))]
        self.committer = history.Committer(cluster, 'commits', TOPIC)
        for client in (*self.writers, *self.readers, self.committer):
            client.start()

    def go_on(self):
        """Until all are taken care of again."""
        for writer in self.writers:
            writer.wait_for_more(0.3)
        self.cluster.wait_for(TOPIC)

    def check(self):
        for writer in self.writers:
            writer.finish()
        for writer, reader in zip(self.writers, self.readers):
            records = history.read_back(self.cluster, TOPIC, writer.partition, NODES)
            writer.check(records)
            reader.check(records)
        self.committer.check()
