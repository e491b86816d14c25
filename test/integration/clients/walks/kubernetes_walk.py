"""Runs the scenario with the official Python client. Needs KUBECONFIG, FORWARD_PORT and WALK, the namespace to use."""
import json
import os

from kubernetes import client, config, dynamic, stream, watch

namespace = os.environ["WALK"]
config.load_kube_config()
core = client.CoreV1Api()

items = core.list_namespaced_config_map("large").items
print("list", len(items), sum(len(item.data["text"]) for item in items))

pages, following = [], None
while following != "":
    page = core.list_namespaced_config_map("large", limit=100, _continue=following)
    pages.append(len(page.items))
    following = page.metadata._continue or ""
print("pages", *pages)

version = core.list_namespaced_config_map(namespace).metadata.resource_version
watched = watch.Watch().stream(core.list_namespaced_config_map, namespace, resource_version=version)
events = []


def follow():
    events.append(next(watched)["type"])


first = core.create_namespaced_config_map(namespace, {"metadata": {"name": "a"}, "data": {"text": "1"}})
follow()
maps = dynamic.DynamicClient(client.ApiClient()).resources.get(api_version="v1", kind="ConfigMap")
for kind, body in {
    "merge-patch+json": {"data": {"merge": "1"}},
    "strategic-merge-patch+json": {"data": {"strategic": "1"}},
    "json-patch+json": [{"op": "add", "path": "/data/json", "value": "1"}],
}.items():
    maps.patch(body, "a", namespace, content_type=f"application/{kind}")
    follow()
apply = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"}, "data": {"apply": "1"}}
# This client sends bodies of such patches as they are.
patched = maps.server_side_apply(json.dumps(apply), "a", namespace, field_manager="walk")
follow()
print("patched", *sorted(patched.to_dict()["data"]))


def failure(call, *args):
    try:
        call(*args)
    except client.ApiException as err:
        return f"{err.status} {json.loads(err.body)['reason']}"


print("conflict", failure(core.replace_namespaced_config_map, "a", namespace, first))
core.delete_namespaced_config_map("a", namespace)
follow()
print("watch", *events)
print("absent", failure(core.read_namespaced_config_map, "a", namespace))

command = ["sh", "-c", "read word; echo $word; exit 3"]
session = stream.stream(
    core.connect_get_namespaced_pod_exec, "shell", "default", command=command,
    stdin=True, stdout=True, stderr=True, _preload_content=False,
)
session.write_stdin("hello\n")
session.run_forever(timeout=60)
print("exec", session.read_stdout().strip(), session.returncode)

port = int(os.environ["FORWARD_PORT"])
forward = stream.portforward(core.connect_get_namespaced_pod_portforward, "shell", "default", ports=str(port))
socket = forward.socket(port)
socket.setblocking(True)
socket.sendall(b"ping\n")
print("forward", socket.recv(100).decode().strip())
socket.close()
