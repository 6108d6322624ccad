#!/usr/bin/env python3
"""`jackdaw cluster explain` distinguishes a partitioned broker from quorum loss."""
import json
import os
import shutil
import subprocess
import time
import unittest

from support import namespaces, network
from support.broker import BIN
from support.sites import CLIENT_PORT, CONTROLLERS, SiteNetwork, StretchedCluster


class ControllerUnreachable(unittest.TestCase):
    def wait_for_findings(self, condition):
        command = [BIN / 'jackdaw', '-b', f'{network.host(1)}:{CLIENT_PORT}', '-o', 'json', 'cluster', 'explain']
        deadline = time.monotonic() + 60
        while True:
            result = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
            if result.returncode == 0:
                findings = {row['problem']: row['reason'] for row in json.loads(result.stdout)}
                if condition(findings):
                    return findings
            self.assertLess(time.monotonic(), deadline, result.stdout + result.stderr)
            time.sleep(0.2)

    def test_reports_only_the_partitioned_broker(self):
        if not (shutil.which('openssl') and os.path.exists('/dev/net/tun')):
            self.skipTest(namespaces.skip_reason('requires openssl and /dev/net/tun'))
        if reason := network.why_not():
            self.skipTest(reason)
        # A fenced broker would be reported as down instead.
        settings = ['broker.session.timeout.ms=120000']
        with SiteNetwork(round_trip_ms=0) as net, StretchedCluster(net, dedicated=True, settings=settings):
            net.nft(f'add rule ip cuts forward ip saddr {net.address_set(CONTROLLERS)} ip daddr {network.host(3)} drop')
            findings = self.wait_for_findings(lambda found: 'controller_unreachable' in found)
            self.assertIn('unreachable from broker 3:', findings['controller_unreachable'])
            self.assertNotIn('no_active_controller', findings)
            net.mend()
            self.wait_for_findings(lambda found: 'controller_unreachable' not in found)


if __name__ == '__main__':
    unittest.main()
