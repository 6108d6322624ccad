"""The loads and volumes of bench/sustained."""
import dataclasses

import scheduled_load
from limited_volume import memory_bytes
from scheduled_load import Shape

MB = 10**6
RETAINED_BYTES, RETAINED_SEGMENT_BYTES = 2000 * MB, 64 << 20   # per node, in the long run with a replacement
COMPACTED_SEGMENT_BYTES = 128 << 20
JOURNAL_BYTES_MAX = 1 << 30
LARGE_VOLUME_BYTES = 100_000 * MB   # a journal takes at most 2 % of its volume, so a small volume would limit it


@dataclasses.dataclass(frozen=True)
class Scenario:
    about: str
    rate: float = 50   # MB/s
    disk: int = 125    # MB/s; 0 is unlimited
    iops: int = 0
    latency_us: int = 0   # of each write
    seconds: int = 100
    warm: int = 20
    file_system: str = 'ext4'
    nodes: int = 1
    shares_volume: bool = False
    replaces_node: bool = False
    small_writes: int = 100   # per second
    shape: Shape = Shape()   # the nodes lead equal shares of the partitions
    is_compacted: bool = False
    capacity: int = 0   # bytes; 0 is only as much as the run writes

    def title(self) -> str:
        volume = ['one volume'] * self.shares_volume + [f'{self.disk} MB/s' if self.disk else 'unlimited bandwidth']
        volume += [f'{self.iops:,} IOPS'] * bool(self.iops) + [f'{self.latency_us / 1000:g} ms per write'] * bool(self.latency_us)
        partitions = f'{self.shape.partitions:,}{" compacted" * self.is_compacted} partitions'
        nodes = f'{self.nodes} nodes' if self.nodes > 1 else 'one node'
        return f'{self.rate:g} MB/s to {partitions} on {nodes} ({", ".join([*volume, self.file_system])})'

    def volumes(self) -> int:
        return 1 if self.shares_volume else self.nodes

    def settings(self) -> list[str]:
        return ['log.retention.check.interval.ms=5000'] * self.replaces_node + ['log.cleaner.backoff.ms=1000'] * self.is_compacted

    def topic_configs(self) -> list[tuple[str, str]]:
        if self.is_compacted:
            return [('cleanup.policy', 'compact'), ('segment.bytes', str(COMPACTED_SEGMENT_BYTES)), ('file.delete.delay.ms', '1000')]
        if self.replaces_node:
            return [('retention.bytes', str(RETAINED_BYTES // self.shape.partitions)),
                    ('segment.bytes', str(RETAINED_SEGMENT_BYTES)), ('file.delete.delay.ms', '1000')]
        return []

    def volume_bytes(self) -> int:
        """The memory that one volume needs."""
        seconds = self.warm + self.seconds + scheduled_load.GRACE_S
        size = self.rate * MB * seconds * self.nodes / self.volumes()
        if self.disk:
            size = min(size, self.disk * MB * seconds + memory_bytes('MemTotal') // 6)
        if self.replaces_node:   # the first retention check runs after 30 s
            size = min(size, max(RETAINED_BYTES + self.shape.partitions * RETAINED_SEGMENT_BYTES + 10 * self.rate * MB,
                                 40 * self.rate * MB))
        if self.capacity:
            return int(size * 1.03) + 1000 * MB + self.nodes * JOURNAL_BYTES_MAX
        # ext4 starts the writeback early once it has less free space than unwritten data, which would hide the bursts.
        unwritten = max(0, memory_bytes('MemTotal') // self.volumes() - size) // 8
        return int(size * 1.03 + 500 * MB + unwritten)


WIDE = Shape(partitions=5000, batches=50, records=5)
BATCHES_16K = Shape(partitions=200, batches=15, records=16, producers=4)
SINGLE_RECORDS = Shape(partitions=200, batches=4, records=1, value_bytes=100, producers=4)
CLOUD = Scenario('', iops=3000, latency_us=1000, capacity=LARGE_VOLUME_BYTES)
SCENARIOS = {
    'default': Scenario('50 MB/s in 250 KB batches to 4 partitions, on an ext4 volume that writes 125 MB/s'),
    'xfs-200': Scenario('200 partitions on XFS', file_system='xfs', shape=Shape(partitions=200)),
    'xfs-700': Scenario('70 MB/s to 700 partitions on XFS', rate=70, file_system='xfs', shape=Shape(partitions=700)),
    '100-mb': Scenario('100 MB/s', rate=100),
    '5000-partitions': Scenario('5,000 partitions; each request has 5 KB batches for 50 of them', shape=WIDE),
    'compacted': Scenario('A compacted topic with 250 MB of live records', shape=Shape(variant_bits=10), is_compacted=True),
    '3000-iops': Scenario('5 KB batches to 200 partitions, on a volume that is also limited to 3,000 IOPS', iops=3000,
                          shape=dataclasses.replace(WIDE, partitions=200)),
    'three-nodes': Scenario('15 MB/s with acks=all for 15 minutes; one node is replaced halfway', rate=15, seconds=900, warm=60,
                            nodes=3, replaces_node=True, small_writes=20, shape=Shape(partitions=6)),
    'overload': Scenario('80 MB/s offered to a volume that writes 30 MB/s', rate=80, disk=30, seconds=150),
    'cloud': dataclasses.replace(
        CLOUD, about='40 MB/s in 16 KiB batches to 200 partitions, on a cloud volume: 125 MB/s, 3,000 IOPS and 1 ms per write',
        rate=40, shape=BATCHES_16K),
    'cloud-three-nodes': dataclasses.replace(
        CLOUD, about='2,000 single records per second to 200 partitions, on three nodes that share a cloud volume',
        rate=2000 * SINGLE_RECORDS.batch_bytes() / MB, shape=SINGLE_RECORDS, nodes=3, shares_volume=True, small_writes=20, warm=60),
    'cloud-5000': dataclasses.replace(
        CLOUD, about='25 MB/s in 16 KiB batches to 5,000 partitions, on a cloud volume',
        rate=25, small_writes=20, shape=dataclasses.replace(BATCHES_16K, partitions=5000)),
    'fast-5000': Scenario('Those bulk writes on a volume without limits', rate=25, disk=0, capacity=LARGE_VOLUME_BYTES,
                          shape=dataclasses.replace(BATCHES_16K, partitions=5000)),
}
