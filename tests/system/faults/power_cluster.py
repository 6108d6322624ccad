"""A cluster whose nodes can lose power, and the contents of their log directories."""
import collections
import contextlib
import pathlib
import signal
from collections.abc import Iterable, Sequence

from support.broker import Broker
from support.links import OneNode, ThreeNodes
from power_clients import VALUE
from power_volumes import Volume, cut_power
from support.waiting import wait_for

DIRECTORIES = 'ab'


def values_in(files: Iterable[pathlib.Path]) -> set[bytes]:
    return {value for file in files for value in VALUE.findall(file.read_bytes())}


class Cluster(contextlib.ExitStack):
    """Each node has two log directories. Each of those has a volume of its own, or all share one."""

    def start(self, folder: pathlib.Path, file_system: str, nodes: int, shares_volume: bool, settings: Sequence[str]) -> None:
        """Call inside the `with` block, which kills the nodes and unmounts the volumes."""
        def new_volume(name: str) -> Volume:
            volume = Volume(folder / name, file_system)
            self.callback(volume.unmount)
            return volume

        self.nodes = [*range(1, nodes + 1)]
        shared = new_volume('shared') if shares_volume else None
        self.volumes = {node: [shared or new_volume(f'{node}{name}') for name in DIRECTORIES] for node in self.nodes}
        self.directories = {node: [volume.path / str(node) / name for volume, name in zip(self.volumes[node], DIRECTORIES)]
                            for node in self.nodes}
        self.site = OneNode(settings) if nodes == 1 else ThreeNodes(settings, data={node: self.directories[node][0] for node in self.nodes})
        for node in self.nodes:
            self.processes([node])[0].arguments += ['--override', f'log.dirs={",".join(map(str, self.directories[node]))}']
        self.enter_context(self.site)

    def processes(self, nodes: Iterable[int]) -> list[Broker]:
        site = self.site
        return [site.broker] if isinstance(site, OneNode) else [process for node in nodes for process in site.processes(node)]

    def volumes_of(self, nodes: Iterable[int]) -> list[Volume]:
        return [*dict.fromkeys(volume for node in nodes for volume in self.volumes[node])]

    def send_signal(self, nodes: Iterable[int], number: signal.Signals) -> None:
        for process in self.processes(nodes):
            process.process.send_signal(number)

    def cut_power(self, nodes: Sequence[int]) -> None:
        """Afterwards, the volumes are mounted again."""
        self.check_running()
        cut_power(self.processes(nodes), self.volumes_of(nodes))

    def launch(self, nodes: Sequence[int]) -> None:
        for process in self.processes(nodes):
            process.launch()

    def check_running(self) -> None:
        for process in self.processes(self.nodes):
            assert process.process.poll() is None, f'jackdawd exited with status {process.process.returncode}'

    def wait_for_full_isr(self) -> None:
        """In every node's metadata, which a restarted node serves only when it has caught up."""
        def incomplete(node: int) -> list[str]:
            self.check_running()
            try:
                with self.site.connect(node) as client:
                    response = client.ask('metadata', 12, ['LEADER_NOT_AVAILABLE'], topics=None)
            except OSError as error:
                return [str(error)]
            return ['brokers'] * (len(response['brokers']) < len(self.nodes)) + [
                f'{topic["name"]}-{partition["partition_index"]}' for topic in response['topics'] for partition in topic['partitions']
                if partition['leader_id'] < 0 or len(partition['isr_nodes']) < len(partition['replica_nodes'])]
        for node in self.nodes:
            wait_for(lambda: incomplete(node), [])

    def files(self, node: int, pattern: str) -> list[pathlib.Path]:
        return sorted(file for directory in self.directories[node] for file in directory.glob(pattern))

    def journal_values(self, node: int) -> set[bytes]:
        return values_in(self.files(node, 'journal-*.wal'))

    def has_reused_journal_file(self, node: int) -> bool:
        """Whether the first block of a journal has been overwritten. Each run's files have its salt in their names."""
        sequences = collections.defaultdict(list)
        for file in self.files(node, 'journal-*.wal'):
            with file.open('rb') as blocks:
                header = blocks.read(20)
            if header.startswith(b'JDJ1'):
                sequences[file.parent, file.name.split('-')[1]].append(int.from_bytes(header[12:]))
        return any(min(each) > 1 for each in sequences.values())

    def segments(self, node: int, topic: str) -> list[pathlib.Path]:
        """Includes the copies of moves in progress."""
        return [file for file in self.files(node, f'{topic}-*/*.log') if not file.parent.name.endswith('-delete')]

    def replica_values(self, node: int, topic: str, partition: int) -> list[bytes] | None:
        """In log order. None if a move has just renamed the directory."""
        try:
            return [value for file in self.files(node, f'{topic}-{partition}/*.log') for value in VALUE.findall(file.read_bytes())]
        except FileNotFoundError:
            return None
