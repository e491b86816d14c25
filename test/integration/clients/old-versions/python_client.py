"""Runs the scenario of old-versions.test.ts with the official Python client. Needs KUBECONFIG and NAME."""
import os

from kubernetes import client, config, watch

name = os.environ["NAME"]
config.load_kube_config()
core = client.CoreV1Api()
print("nodes", len(core.list_node().items))
body = {"metadata": {"name": name}, "data": {"a": "1"}}
created = core.create_namespaced_config_map("default", body)
print("created", created.data["a"])

try:
    core.create_namespaced_config_map("default", body)
except client.ApiException as error:
    print("again", error.status)

core.delete_namespaced_config_map(name, "default")
events = watch.Watch().stream(
    core.list_namespaced_config_map,
    "default",
    field_selector=f"metadata.name={name}",
    resource_version=created.metadata.resource_version,
)
print("watch", next(events)["type"])
