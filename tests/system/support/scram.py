"""The client side of SCRAM-SHA-512, for an api.Connection."""
import base64
import hashlib
import hmac


def authenticate_with_scram(client, user, password, extensions='', before_proof=lambda: None):
    client.ask('sasl_handshake', 1, mechanism='SCRAM-SHA-512')
    first = f'n={user},r=nonce{extensions}'
    challenge = bytes(client.ask('sasl_authenticate', 2, auth_bytes=f'n,,{first}'.encode())['auth_bytes']).decode()
    fields = dict(field.split('=', 1) for field in challenge.split(','))
    salted = hashlib.pbkdf2_hmac('sha512', password.encode(), base64.b64decode(fields['s']), int(fields['i']))
    key, final = hmac.digest(salted, b'Client Key', 'sha512'), f'c=biws,r={fields["r"]}'
    signature = hmac.digest(hashlib.sha512(key).digest(), f'{first},{challenge},{final}'.encode(), 'sha512')
    proof = base64.b64encode(bytes(a ^ b for a, b in zip(key, signature, strict=True))).decode()
    before_proof()
    client.ask('sasl_authenticate', 2, auth_bytes=f'{final},p={proof}'.encode())
