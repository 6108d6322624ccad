#!/usr/bin/env python3
"""Every security protocol of controllers with every one of brokers, with controllers apart and combined: all nodes get ready, also
after a restart of all, and records written with acks=all and in a transaction are read back.

    tests/system/security/node_protocols_test.py                  a fixed sample of the clusters
    tests/system/security/node_protocols_test.py --all            all of them, some minutes
    tests/system/security/node_protocols_test.py SSL-SASL_SSL     those whose name has this in it
"""
import argparse
import itertools
import pathlib
import shutil
import sys
import tempfile
import time

from secured_nodes import MECHANISMS, Nodes, make_keys

PROTOCOLS = ('PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL')


def clusters():
    """(shape, protocol of controllers, protocol of brokers, SASL mechanism)"""
    for shape, controllers, brokers, mechanism in itertools.product(('apart', 'combined'), PROTOCOLS, PROTOCOLS, MECHANISMS):
        if 'SASL' in controllers + brokers or mechanism == 'PLAIN':
            yield shape, controllers, brokers, mechanism


def chosen(asked):
    every = [('-'.join(one), one) for one in clusters()]
    if asked.name:
        return [one for one in every if asked.name in one[0]]
    if asked.all:
        return every
    # A stride of 13 spreads the sample over the protocols and both topologies.
    return [every[number * 13 % len(every)] for number in range(asked.count)]


def main():
    options = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    options.add_argument('name', nargs='?', help='part of the name of a cluster')
    options.add_argument('--all', action='store_true')
    options.add_argument('--count', type=int, default=5, help='size of the sample')
    if not shutil.which('openssl'):
        print('skipped: all clusters: openssl is not installed (./dev deps test)')
        return 77
    with tempfile.TemporaryDirectory(prefix='jackdaw-test-') as folder:
        make_keys(pathlib.Path(folder))
        for name, cluster in chosen(options.parse_args()):
            began = time.monotonic()
            print(name, end=' ', flush=True)
            with Nodes(folder, *cluster) as nodes:
                nodes.start()
                ready = time.monotonic()
                nodes.write()
                nodes.check()
                for node in nodes.nodes.values():
                    node.kill()
                nodes.start()
                nodes.check()
            print(f'ready after {ready - began:.1f} s, over after {time.monotonic() - began:.1f} s', flush=True)


if __name__ == '__main__':
    sys.exit(main())
