"""What coordinates groups and transactions runs where the active controller is, and that may be no broker: it goes by the
committed state, never by the id, the configuration or the requests of its own node."""
import re

# Files that run at the coordinator. A handler's file counts if the coordinator answers its API.
AT_THE_COORDINATOR = re.compile(r"""
    src/coordinator/ | include/jackdaw/coordinator/ |
    src/broker/coordinator/active_coordinator |
    src/broker/shares/share_(members|offsets|state)\. |
    src/broker/handlers/(\w+/)?(consumer_groups|group_admin|group_commits|group_membership|init_producer_id|offset_fetch|
                                streams_describe|streams_groups|transaction_admin|transactions)\.""", re.VERBOSE)

OF_THE_NODE = [
    (r'\bconfig\(\)', "is this node's file: brokers' settings come by coordinator::settings_of_brokers()"),
    (r'\bnode_id\(\)', 'takes this node for a broker'),
    (r'\b(ask_here|to_this_node)\b', "is answered by this node, which may be no broker: use to_broker()"),
]


def check(tree):
    for path in tree.cpp('include', 'src'):
        if not AT_THE_COORDINATOR.match(path):
            continue
        code = tree.code(path)
        for pattern, why in OF_THE_NODE:
            for match in re.finditer(pattern, code):
                yield path, code.count('\n', 0, match.start()) + 1, f'{match.group(0)}: {why}'
