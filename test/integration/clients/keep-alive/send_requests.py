"""Sends ROUNDS times four requests with the official Python client. Prints the failures and the connections used."""
import json
import sys

from kubernetes import client, config

kubeconfig, rounds, sizes = sys.argv[1], int(sys.argv[2]), json.loads(sys.argv[3])
config.load_kube_config(kubeconfig)
core = client.CoreV1Api()
failures = []
for i in range(rounds):
    name = f"python-{i}"
    first, second = ({"a": "x" * sizes[(i + step) % len(sizes)]} for step in (0, 1))
    try:
        core.create_namespaced_config_map("default", {"metadata": {"name": name}, "data": first})
        core.replace_namespaced_config_map(name, "default", {"metadata": {"name": name}, "data": second})
        if core.read_namespaced_config_map(name, "default").data != second:
            failures.append(f"{name} has other data")
        core.delete_namespaced_config_map(name, "default")
    except client.ApiException as err:
        failures.append(f"{name}: {err.status}")
pool = core.api_client.rest_client.pool_manager.connection_from_url(core.api_client.configuration.host)
print(json.dumps({"failures": failures, "connections": pool.num_connections}))
