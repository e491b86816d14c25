import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { run, startServer, type Server } from './server.ts';

const python = '/usr/bin/python3';
const library = '/usr/lib/python3/dist-packages/kubernetes/__init__.py';
const isInstalled = existsSync(library);

let server: Server;
beforeAll(async () => {
  server = await startServer();
});
afterAll(async () => {
  await server.stop();
});

/** Debian's python3-kubernetes: typed clients, dynamic client, watch, and apply of a manifest. */
const program = `
import sys
from kubernetes import client, config, dynamic, utils, watch
config.load_kube_config(sys.argv[1])
core = client.CoreV1Api()
core.create_namespace(client.V1Namespace(metadata=client.V1ObjectMeta(name="py")))
core.create_namespaced_config_map("py", client.V1ConfigMap(metadata=client.V1ObjectMeta(name="a"), data={"k": "v"}))
print("data", core.read_namespaced_config_map("a", "py").data)
core.patch_namespaced_config_map("a", "py", {"data": {"k": None, "n": "1"}})
print("patched", core.read_namespaced_config_map("a", "py").data)
try:
    core.read_namespaced_config_map("absent", "py")
except client.ApiException as err:
    print("absent", err.status, err.reason)
version = core.list_namespaced_config_map("py").metadata.resource_version
core.create_namespaced_secret("py", client.V1Secret(metadata=client.V1ObjectMeta(name="s"), string_data={"p": "w"}))
core.create_namespaced_config_map("py", client.V1ConfigMap(metadata=client.V1ObjectMeta(name="b")))
for event in watch.Watch().stream(core.list_namespaced_config_map, "py", field_selector="metadata.name!=kube-root-ca.crt", resource_version=version, timeout_seconds=5):
    print("event", event["type"], event["object"].metadata.name)
    if event["object"].metadata.name == "b":
        break
print("secret", core.read_namespaced_secret("s", "py").data)
utils.create_from_dict(client.ApiClient(), {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "d", "namespace": "py"}, "spec": {"selector": {"matchLabels": {"a": "d"}}, "template": {"metadata": {"labels": {"a": "d"}}, "spec": {"containers": [{"name": "c", "image": "nginx"}]}}}})
apps = client.AppsV1Api()
apps.patch_namespaced_deployment_scale("d", "py", {"spec": {"replicas": 2}})
print("scale", apps.read_namespaced_deployment_scale("d", "py").spec.replicas)
pods = dynamic.DynamicClient(client.ApiClient()).resources.get(api_version="v1", kind="Pod")
print("pods listed", pods.get(namespace="py").kind)
print("review", client.AuthorizationV1Api().create_self_subject_access_review(client.V1SelfSubjectAccessReview(spec=client.V1SelfSubjectAccessReviewSpec(resource_attributes=client.V1ResourceAttributes(verb="get", resource="pods")))).status.allowed)
core.delete_namespace("py")
`;

(isInstalled ? test : test.skip)("Debian's python3-kubernetes", async () => {
  const file = path.join(server.directory, 'walk.py');
  writeFileSync(file, program);
  const { code, stdout, stderr } = await run(python, [file, server.kubeconfig]);
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout.trim().split('\n')).toEqual([
    "data {'k': 'v'}",
    "patched {'n': '1'}",
    'absent 404 Not Found',
    'event ADDED b',
    "secret {'p': 'dw=='}",
    'scale 2',
    'pods listed PodList',
    'review True',
  ]);
});
