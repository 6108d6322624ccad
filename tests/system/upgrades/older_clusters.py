"""The recorded clusters of earlier releases: their configuration, their files, and the contents that clients read."""
import os
import pathlib
from typing import Any

from support import inventory, links
from support.older_releases import RELEASES
from support.restores import SNAPSHOTS
from support.tiered import TieredCluster

CLUSTERS = RELEASES / 'clusters'
SECRET = b'password=never-uploaded'
# The path is relative, because a node stores it. Nothing may expire, however old the recording is.
SETTINGS = ('log.dirs=data', 'log.retention.ms=-1', 'offsets.retention.minutes=2147483647', 'jackdaw.shards=1')
ACCESS = (links.AUTHORIZER, 'super.users=User:ANONYMOUS')
ANY = 1   # in an ACL filter


class OlderCluster(links.Site, TieredCluster):
    def __init__(self, shape: str, *settings: str) -> None:
        super().__init__((SNAPSHOTS, *links.SETTINGS, *SETTINGS, *ACCESS, *settings), shape=shape)

    def directories(self) -> dict[str, pathlib.Path]:
        """By name in the archive."""
        return ({'bucket': self.store} | {f'broker-{node}': process.data for node, process in self.brokers.items()}
                | {f'controller-{node}': process.data for node, process in self.controllers.items()})

    def feature_level(self) -> int:
        response = self.request('api_versions', 3, client_software_name='system-test', client_software_version='1')
        levels = {row['name']: row['max_version_level'] for row in response['finalized_features']}
        return int(levels.get('jackdaw.metadata.version', 0))

    def is_in_bucket(self, value: bytes) -> bool:
        def contains(path: pathlib.Path) -> bool:
            try:
                return value in path.read_bytes()
            except FileNotFoundError:   # brokers rename and delete files meanwhile
                return False
        return any(contains(pathlib.Path(folder, name)) for folder, _, names in os.walk(self.store) for name in names)

    def contents(self) -> dict[str, Any]:
        """The records are those of a read_committed consumer."""
        def topic(name: str, row: dict[str, Any]) -> dict[str, Any]:
            logs = [self.log(name, index) for index in range(len(row['partitions']))]
            return {'id': row['topic_id'].hex(),
                    'settings': self.on_any_broker(lambda client: inventory.settings(client, inventory.TOPIC, name)),
                    'records': [[f'{r.offset} {inventory.text(r.key)} {inventory.text(r.value)}' for r in log.committed()] for log in logs]}

        def offsets(group: str) -> Any:
            return self.on_any_broker(lambda client: inventory.committed_offsets(client, group))
        groups = set[str]()
        for node in self.ports:   # each broker lists only the groups that it coordinates
            with self.connect(node) as client:
                groups.update(inventory.groups(client))
        acls = self.request('describe_acls', 2, resource_type_filter=ANY, resource_name_filter=None, pattern_type_filter=ANY,
                            principal_filter=None, host_filter=None, operation=ANY, permission_type=ANY)['resources']
        users = self.request('describe_user_scram_credentials', 0, users=None)['results']
        return {'topics': {name: topic(name, row) for name, row in sorted(self.on_any_broker(inventory.topics).items())},
                'groups': {group: offsets(group) for group in sorted(groups)},
                'acls': {row['resource_name']: row['acls'] for row in acls},
                'users': {row['user']: row['credential_infos'] for row in users}}


def link_source() -> links.OneNode:
    return links.OneNode((*SETTINGS, 'jackdaw.cluster.id=c291cmNlLW9mLWEtbGluaw'))
