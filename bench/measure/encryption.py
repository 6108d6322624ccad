"""A server's certificate, and what servers and clients need for listeners with TLS and SCRAM."""
import atexit
import functools
import pathlib
import re
import shutil
import subprocess
import tempfile

CLIENT = ['-X', 'security.protocol=SSL', '-X', 'enable.ssl.certificate.verification=false']
MECHANISM, USER, PASSWORD = 'SCRAM-SHA-512', 'bench', 'bench-secret'
JAAS_CONFIG = f'org.apache.kafka.common.security.scram.ScramLoginModule required username="{USER}" password="{PASSWORD}";'


@functools.cache
def key_store():
    """A PEM file with a new RSA key of 2048 bits and its certificate, as most clusters have them."""
    folder = pathlib.Path(tempfile.mkdtemp(prefix='jackdaw-bench-tls-'))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    subprocess.run(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '2', '-subj', '/CN=localhost',
                    '-addext', 'subjectAltName=DNS:localhost,IP:127.0.0.1', '-keyout', folder / 'key.pem',
                    '-out', folder / 'certificate.pem'], check=True, capture_output=True)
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


def trust_store_settings() -> list[str]:
    return ['ssl.truststore.type=PEM', f'ssl.truststore.location={key_store().with_name("certificate.pem")}']


def scram_broker_settings(ports: dict[str, int]) -> list[str]:
    """`ports` is by listener name. CLIENTS and BROKERS use TLS and SCRAM, and the other listeners use plain text."""
    secure = ('CLIENTS', 'BROKERS')
    urls = ','.join(f'{name}://127.0.0.1:{port}' for name, port in ports.items())
    protocols = ','.join(f'{name}:{"SASL_SSL" if name in secure else "PLAINTEXT"}' for name in ports)
    return [f'listeners={urls}', f'advertised.listeners={urls}', f'listener.security.protocol.map={protocols}',
            'inter.broker.listener.name=BROKERS', f'sasl.enabled.mechanisms={MECHANISM}',
            f'sasl.mechanism.inter.broker.protocol={MECHANISM}',
            *(f'listener.name.{name}.{MECHANISM}.sasl.jaas.config'.lower() + f'={JAAS_CONFIG}' for name in secure),
            'ssl.keystore.type=PEM', f'ssl.keystore.location={key_store()}', *trust_store_settings()]


def scram_client_settings() -> list[str]:
    """For Java clients."""
    return ['security.protocol=SASL_SSL', f'sasl.mechanism={MECHANISM}', f'sasl.jaas.config={JAAS_CONFIG}', *trust_store_settings()]


def handshakes(port, seconds):
    """How many connections with a full handshake were made, one after the other."""
    said = subprocess.run(['openssl', 's_time', '-connect', f'127.0.0.1:{port}', '-new', '-time', str(seconds)],
                          capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL).stdout
    found = re.search(r'(\d+) connections in \d+ real seconds', said)
    if not found:
        raise SystemExit(f'Unexpected output from openssl s_time: {said[-2000:]}')
    return int(found.group(1))
