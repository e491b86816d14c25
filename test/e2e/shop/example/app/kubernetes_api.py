"""Sends requests to the API server with the pod's ServiceAccount."""
import json
import ssl
from pathlib import Path
from urllib.request import Request, urlopen

account = Path("/var/run/secrets/kubernetes.io/serviceaccount")
namespace = (account / "namespace").read_text()
tls = ssl.create_default_context(cafile=account / "ca.crt")


def call(method, path, body=None):
    headers = {
        "Authorization": f"Bearer {(account / 'token').read_text()}",
        "Content-Type": "application/strategic-merge-patch+json" if method == "PATCH" else "application/json",
    }
    data = None if body is None else json.dumps(body).encode()
    request = Request(f"https://kubernetes.default.svc{path}", data, headers, method=method)
    with urlopen(request, context=tls, timeout=10) as response:
        return json.load(response)
