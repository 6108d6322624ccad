"""A browser that follows the console's single sign-on redirects."""
from support.console import Api
from oidc_provider import CLIENT_ID, CLIENT_SECRET

ORIGIN = 'https://kafka.example'
URL = f'{ORIGIN}/console/'


def settings(issuer, *more):
    return [f'jackdaw.console.oidc.issuer.url={issuer}', f'jackdaw.console.oidc.client.id={CLIENT_ID}',
            f'jackdaw.console.oidc.client.secret={CLIENT_SECRET}', f'jackdaw.console.public.url={URL}', *more]


class Browser:
    def __init__(self, cluster, provider):
        self.cluster, self.provider, self.cookies = cluster, provider, {}

    def request(self, method, path, body=None, node=1, **query):
        headers = {'Host': 'kafka.example', 'Cookie': '; '.join(f'{name}={value}' for name, value in self.cookies.items())}
        response = Api(self.cluster.console_ports[node], headers).request(method, path, body, **query)
        for header in response.headers.get_all('Set-Cookie', []):
            assert len(header) <= 4096
            name, value = header.split(';')[0].split('=')
            self.cookies[name] = value
        return response

    def start(self, return_to='#/topics'):
        return self.request('POST', '/oidc-sign-in', {'return_to': return_to})

    def authorize(self, **claims):
        return self.provider.authorize(self.start().body['authorization_url'], **claims)

    def finish(self, query, node=1):
        """Returns the part of the redirect after the public URL."""
        response = self.request('GET', '/oidc-callback', node=node, **query)
        assert response.status == 303 and response.headers['Location'].startswith(URL), response
        return response.headers['Location'].removeprefix(URL)

    def sign_in(self, **claims):
        return self.finish(self.authorize(**claims))

    def session(self, node=1):
        return self.request('GET', '/session', node=node).body
