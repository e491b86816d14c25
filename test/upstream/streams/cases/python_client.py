"""Makes the calls on the standard input with the official client, and prints their results. Both are JSON lists."""
import json
import re
import sys

from kubernetes import client, config
from kubernetes.stream import stream


def run_command(method, args):
    try:
        session = stream(method, **args, _preload_content=False)
    except Exception as error:
        # Some versions fail while they handle the error of the handshake.
        return {"status": int(re.search(r"Handshake status (\d+)", f"{error} {error.__context__}")[1])}
    session.run_forever()
    return {
        "status": 101,
        "stdout": session.read_stdout(timeout=0),
        "stderr": session.read_stderr(timeout=0),
        "reason": json.loads(session.read_channel(3))["reason"],
    }


def call(api, method, args):
    function = getattr(getattr(client, api)(api_client), method)
    if method.endswith("_exec"):
        return run_command(function, args)
    try:
        response = function(**args, _preload_content=False)
        return {"status": response.status, "body": response.data.decode()}
    except client.ApiException as error:
        body = error.body or ""
        return {"status": error.status, "body": body if isinstance(body, str) else body.decode()}


api_client = config.new_client_from_config(sys.argv[1])
json.dump([call(**each) for each in json.load(sys.stdin)], sys.stdout)
