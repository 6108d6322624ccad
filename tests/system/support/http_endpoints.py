"""A client for a node's health and metrics endpoints."""
import time
import urllib.error
import urllib.request


def get(port, path, **headers):
    """(status, content type, text)"""
    asked = urllib.request.Request(f'http://localhost:{port}{path}', headers=headers)
    try:
        with urllib.request.urlopen(asked, timeout=10) as answer:
            return answer.status, answer.headers['Content-Type'], answer.read().decode()
    except urllib.error.HTTPError as refused:
        return refused.code, refused.headers['Content-Type'], refused.read().decode()


def wait_until_ready(port):
    """(status, text) of the first answer that isn't "not yet": the first client may be served a moment earlier."""
    deadline = time.monotonic() + 30
    while (answer := get(port, '/readyz'))[0] == 503 and time.monotonic() < deadline:
        time.sleep(0.01)
    return answer[0], answer[2]
