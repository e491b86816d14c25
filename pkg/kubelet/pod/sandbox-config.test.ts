import { stub } from '../../base/testing/stub.ts';
import { webPod } from '../testing/web-pod.ts';
import { sandboxConfig } from './sandbox-config.ts';

const configWith = (spec: object) => sandboxConfig(stub({ pod: webPod(spec), hostname: 'web', rules: {} }));

test.each([
  [{}, { privileged: false, namespace_options: { network: 'POD', pid: 'CONTAINER', ipc: 'POD' } }],
  [
    { hostNetwork: true, hostPID: true, hostIPC: true },
    { namespace_options: { network: 'NODE', pid: 'NODE', ipc: 'NODE' } },
  ],
  [{ shareProcessNamespace: true }, { namespace_options: { pid: 'POD' } }],
  [{ initContainers: [{ securityContext: { privileged: true } }] }, { privileged: true }],
  [{ securityContext: { runAsUser: 1, runAsGroup: 2 } }, { run_as_user: { value: 1 }, run_as_group: { value: 2 } }],
  [{ securityContext: { seLinuxOptions: { level: 's0' } } }, { selinux_options: { level: 's0' } }],
])('isolates a pod with %j', (spec, expected) => {
  expect(configWith(spec).linux.security_context).toMatchObject(expected);
});

test('only a pod with its own network has a hostname and port mappings', () => {
  const containers = [{ ports: [{ containerPort: 80, hostPort: 8080 }, { containerPort: 81 }] }];
  expect(configWith({ containers })).toMatchObject({
    hostname: 'web',
    port_mappings: [{ container_port: 80, host_port: 8080 }],
  });
  expect(configWith({ containers, hostNetwork: true }).port_mappings).toEqual([]);
  expect(configWith({ hostNetwork: true }).hostname).toBeUndefined();
});
