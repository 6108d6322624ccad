"""A cluster that was imported from Kafka, with the clients of a links.Site."""
from support.links import Site


class Imported(Site):
    def __init__(self, cluster):
        self.nodes = cluster.nodes
        self.hosts, self.ports = {node.id: '127.0.0.1' for node in self.nodes}, {node.id: node.port for node in self.nodes}

    def servers(self):
        return ','.join(f'127.0.0.1:{port}' for port in self.ports.values())

    def each_process(self):
        return self.nodes

    def jackdaw_level(self):
        features = self.request('api_versions', 3, client_software_name='test', client_software_version='1')['finalized_features']
        return next((feature['max_version_level'] for feature in features if feature['name'] == 'jackdaw.metadata.version'), None)
