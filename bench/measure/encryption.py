"""A server's certificate, and what servers and clients need for a listener with TLS."""
import atexit
import functools
import pathlib
import re
import shutil
import subprocess
import tempfile

CLIENT = ['-X', 'security.protocol=SSL', '-X', 'enable.ssl.certificate.verification=false']


@functools.cache
def key_store():
    """A PEM file with a new RSA key of 2048 bits and its certificate, as most clusters have them."""
    folder = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-bench-tls-'))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2', '-subj', '/CN=localhost',
                    '-keyout', folder / 'key.pem', '-out', folder / 'certificate.pem'], check=True, capture_output=True)
    both = folder / 'keystore.pem'
    both.write_text((folder / 'key.pem').read_text() + (folder / 'certificate.pem').read_text())
    return both


def listeners(port, tls_port, controller_port=None):
    """The settings of a server that listens in plain text and with TLS; Kafka's own node also needs its controller's port."""
    urls = [f'PLAINTEXT://127.0.0.1:{port}', f'SSL://127.0.0.1:{tls_port}']
    if controller_port:
        urls.append(f'CONTROLLER://127.0.0.1:{controller_port}')
    return {'listeners': ','.join(urls), 'advertised.listeners': ','.join(urls),
            'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT',
            'ssl.keystore.type': 'PEM', 'ssl.keystore.location': key_store()}


def handshakes(port, seconds):
    """How many connections with a full handshake were made, one after the other."""
    said = subprocess.run(['openssl', 's_time', '-connect', f'127.0.0.1:{port}', '-new', '-time', str(seconds)],
                          capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL).stdout
    found = re.search(r'(\d+) connections in \d+ real seconds', said)
    if not found:
        raise SystemExit(f'Unexpected output from openssl s_time: {said[-2000:]}')
    return int(found.group(1))
