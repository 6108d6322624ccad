"""A temporary MIT KDC on a loopback port. It uses its own krb5.conf and does no DNS lookups."""
import os
import shutil
import socket
import subprocess
import tempfile
import time
from pathlib import Path

from support.broker import free_port

REALM = 'JACKDAW.TEST'
MODULE = 'com.sun.security.auth.module.Krb5LoginModule'
SEARCH_PATH = os.environ.get('PATH', '') + ':/usr/sbin'


class Kdc:
    """Use it in a `with` statement, or call stop(). Programs need `environment` to find it."""

    def __init__(self, ticket_seconds: int = 3600, realm: str = REALM, clock_skew_seconds: int = 300) -> None:
        self.realm, self.port = realm, free_port()
        self.directory = Path(tempfile.mkdtemp(prefix='jackdaw-kdc-'))
        self.conf = self.directory / 'krb5.conf'
        self.process = None
        self.conf.write_text(f'''[libdefaults]
default_realm = {realm}
dns_lookup_kdc = false
dns_lookup_realm = false
dns_uri_lookup = false
dns_canonicalize_hostname = false
qualify_shortname = ""
rdns = false
udp_preference_limit = 1
clockskew = {clock_skew_seconds}
[realms]
{realm} = {{
  kdc = 127.0.0.1:{self.port}
}}
''')
        (self.directory / 'kdc.conf').write_text(f'''[realms]
{realm} = {{
  kdc_listen = 127.0.0.1:{self.port}
  kdc_tcp_listen = 127.0.0.1:{self.port}
  database_name = {self.directory}/principals
  key_stash_file = {self.directory}/stash
  max_life = {ticket_seconds}s
  supported_enctypes = aes256-cts-hmac-sha1-96:normal
}}
[logging]
default = FILE:{self.directory}/kdc.log
''')
        self.environment = {'KRB5_CONFIG': str(self.conf), 'KRB5CCNAME': f'FILE:{self.directory}/default.ccache'}
        self.java_options = f'-Djava.security.krb5.conf={self.conf}'
        self._tools = {**self.environment, 'PATH': SEARCH_PATH, 'KRB5_KDC_PROFILE': str(self.directory / 'kdc.conf')}
        try:
            self._run('kdb5_util', 'create', '-s', '-r', realm, '-P', 'master-password')
            self.start()
        except BaseException:
            self.stop()
            raise

    def _run(self, *command: str) -> None:
        done = subprocess.run(command, env=self._tools, capture_output=True, text=True, timeout=60, check=False)
        assert done.returncode == 0, f'{command}: {done.stdout}{done.stderr}'

    def start(self) -> None:
        self.process = subprocess.Popen(['krb5kdc', '-n'], env=self._tools, stderr=subprocess.DEVNULL)
        deadline = time.monotonic() + 30
        while True:
            with socket.socket() as probe:
                if probe.connect_ex(('127.0.0.1', self.port)) == 0:
                    return
            assert self.process.poll() is None and time.monotonic() < deadline, self.log()
            time.sleep(0.02)

    def interrupt(self) -> None:
        """Stops the KDC until start(), and keeps its database."""
        if self.process:
            self.process.kill()
            self.process.wait()

    def stop(self) -> None:
        self.interrupt()
        shutil.rmtree(self.directory, ignore_errors=True)

    def __enter__(self) -> 'Kdc':
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def log(self) -> str:
        return (self.directory / 'kdc.log').read_text()

    def admin(self, *arguments: str) -> None:
        self._run('kadmin.local', '-r', self.realm, *arguments)

    def enable_pkinit(self, user: str) -> None:
        """Adds a certificate to krb5.conf with which every program on the host can authenticate as `user`."""
        def certificate(name: str, *options: str) -> str:
            path = self.directory / name
            self._run('openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-subj', f'/CN={name}',
                      '-keyout', f'{path}.key', '-out', f'{path}.pem', *options)
            return f'FILE:{path}.pem,{path}.key'
        certificate('ca')
        signed = ('-CA', f'{self.directory}/ca.pem', '-CAkey', f'{self.directory}/ca.key')
        common = f'pkinit_anchors = FILE:{self.directory}/ca.pem\npkinit_eku_checking = none\n'
        server = certificate('kdc', *signed, '-addext', 'subjectAltName=DNS:kdc.test')
        with self.conf.open('a') as conf:
            conf.write(f'[libdefaults]\n{common}pkinit_kdc_hostname = kdc.test\npkinit_identities = {certificate(user, *signed)}\n'
                       f'[kdcdefaults]\n{common}pkinit_identity = {server}\n')
        self.admin('modprinc', '+requires_preauth', user)
        self.admin('setstr', user, 'pkinit_cert_match', f'<SUBJECT>CN={user}')
        self.interrupt()
        self.start()

    def keytab(self, *principals: str) -> Path:
        """Creates the principals, and returns a keytab with their keys."""
        for principal in principals:
            self.admin('addprinc', '-nokey', principal)
        return self.new_keys(*principals)

    def new_keys(self, *principals: str) -> Path:
        """Replaces the keys of the principals, and returns a new keytab that has only the new keys."""
        path = Path(tempfile.mkdtemp(dir=self.directory)) / 'keys.keytab'
        self.admin('ktadd', '-k', str(path), *principals)
        return path

    def kinit(self, principal: str, keytab: Path) -> dict[str, str]:
        """Returns an environment whose new ticket cache has a ticket-granting ticket for the principal."""
        cache = f'FILE:{tempfile.mkdtemp(dir=self.directory)}/ccache'
        self._run('kinit', '-k', '-t', str(keytab), '-c', cache, principal)
        return {**self.environment, 'KRB5CCNAME': cache}

    def jaas(self, principal: str, keytab: Path) -> str:
        """A value for sasl.jaas.config."""
        name = principal if principal == '*' or '@' in principal else f'{principal}@{self.realm}'
        return f'{MODULE} required useKeyTab=true storeKey=true keyTab="{keytab}" principal="{name}";'
