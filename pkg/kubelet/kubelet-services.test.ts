// Requests the endpoints of a whole kubelet that runs one pod.
import { rmSync, writeFileSync } from 'node:fs';
import { request, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import { must } from '../base/assert.ts';
import { freePort } from '../base/testing/free-ports.ts';
import { listening } from '../base/testing/listening.ts';
import { kubeletServices } from './kubelet-services.ts';
import { RequestAuth } from './server/request-auth.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

const rig = new KubeletRig();
const stop = new AbortController();
const ports = { port: 0, readOnlyPort: 0, healthzPort: 0 };
const upgrade = { headers: { connection: 'Upgrade', upgrade: 'SPDY/3.1' } };
let running: Promise<unknown>;

const webContainer = () => must(rig.runtime.named('web')[0], 'the container');

/** Returns the status code and the body. */
function send(url: string, options: RequestOptions = {}): Promise<string> {
  const target = { host: '127.0.0.1', port: ports.port, path: url, rejectUnauthorized: false, agent: false };
  return new Promise((resolve, reject) => {
    request({ ...target, ...options }, (response) =>
      resolve(text(response).then((body) => `${response.statusCode} ${body}`)),
    )
      .on('error', reject)
      .end();
  });
}

beforeAll(async () => {
  for (const name of ['port', 'readOnlyPort', 'healthzPort'] as const) ports[name] = await freePort();
  rig.settings = {
    ...ports,
    address: '127.0.0.1',
    authentication: { anonymous: { enabled: true } },
    authorization: { mode: 'AlwaysAllow' },
  };
  await rig.start();
  rig.run('web', {
    initContainers: [{ name: 'init', image: 'busybox:1' }],
    volumes: [{ name: 'labels', downwardAPI: { items: [] } }],
  });
  rig.run('waiting', { volumes: [{ name: 'login', secret: { secretName: 'absent', items: [] } }] });
  await rig.until('the init container runs', () => rig.runtime.starts.length > 0);
  rig.runtime.exit('init', 0);
  await rig.until('the pod is ready', () => rig.isReady('web'));
  writeFileSync(webContainer().logPath, '2026-11-20T13:00:00Z stdout F old\n2026-11-20T14:00:00Z stderr F new\n');
  const services = await kubeletServices(rig.kubelet, { ...rig.kubelet.deps, certDir: `${rig.directory}/var/pki` });
  running = Promise.all(services.map((service) => service.run(stop.signal)));
  await Promise.all(Object.values(ports).map(listening));
});
afterEach(() => jest.restoreAllMocks());
afterAll(async () => {
  stop.abort();
  await running;
  await rig.end();
});

test.each([
  ['tailLines=&sinceTime=', '200 old\nnew\n'],
  ['tailLines=1&timestamps=1', '200 2026-11-20T14:00:00.000000000Z new\n'],
  ['tailLines=0', '200 '],
  ['sinceSeconds=600', '200 new\n'],
  ['sinceTime=2026-11-20T14:00:00Z', '200 new\n'],
  ['stream=Stdout', '200 old\n'],
  ['stream=Stderr', '200 new\n'],
  ['limitBytes=5&follow=true', '200 old\nn'],
  ['tailLines=-1', '400 invalid tailLines: "-1" is not a non-negative integer'],
  ['sinceTime=soon', '400 invalid sinceTime: "soon"'],
  ['previous=true', '400 previous terminated container "web" in pod "web" not found'],
])('serves a log with %s', async (query, expected) => {
  expect(await send(`/containerLogs/default/web/web?${query}`)).toBe(expected);
});

test('explains a log file that is damaged or missing', async () => {
  const { logPath } = must(rig.runtime.named('init')[0], 'the init container');
  writeFileSync(logPath, 'null\n');
  expect(await send('/containerLogs/default/web/init')).toContain('unsupported log format: "null\\n"');
  rmSync(logPath);
  expect(await send('/containerLogs/default/web/init')).toContain(`lstat ${logPath}: no such file`);
});

test.each([
  ['/exec/default/web/web?output=1', {}, '400 Upgrade request required'],
  ['/exec/default/web/web', upgrade, '400 you must specify at least 1 of'],
  ['/exec/default/web/init?output=1', upgrade, '500 container not found ("init")'],
  ['/exec/default/web?output=1', upgrade, '404 404 page not found'],
  ['/attach/default/web/init?output=1', upgrade, '500 container init not found in pod web_default'],
  ['/portForward/default/waiting', upgrade, '500 pod not found ("waiting_default")'],
  ['/run/default/web/web', {}, '405 Method Not Allowed'],
  ['/checkpoint/default/web/web', {}, '404 checkpointing'],
  ['/stats/other', {}, '404 404 page not found'],
])('rejects %s %j', async (url, options, expected) => {
  expect(await send(url, options)).toContain(expected);
});

test.each([{}, upgrade])('does not serve a request that authorization denies: %j', async (options) => {
  jest.spyOn(RequestAuth.prototype, 'check').mockResolvedValue({ allowed: false, status: 403, message: 'Forbidden' });
  expect(await send('/pods', options)).toBe('403 Forbidden');
});

test('runs a command, and reports its failure', async () => {
  const execSync = jest.spyOn(rig.runtime, 'execSync');
  expect(await send('/run/default/web/web?cmd=ls++-l', { method: 'POST' })).toBe('200 ');
  expect(execSync).toHaveBeenCalledWith(webContainer().id, ['ls', '-l'], 0);
  rig.runtime.exitCodes.set('web', 3);
  expect(await send('/run/default/web/web?cmd=ls', { method: 'POST' })).toContain(
    '500 command terminated with exit code 3',
  );
});

test('asks the runtime for the requested streams and ports', async () => {
  const exec = jest.spyOn(rig.runtime, 'exec');
  const portForward = jest.spyOn(rig.runtime, 'portForward');
  await send('/exec/default/web/web?command=sh&stdin=true&error=1&tty=1', upgrade);
  expect(exec).toHaveBeenCalledWith(webContainer().id, ['sh'], {
    stdin: true,
    stdout: false,
    stderr: false,
    tty: true,
  });
  await send('/portForward/default/web?port=80,81&port=82', {
    headers: { connection: 'Upgrade', upgrade: 'websocket' },
  });
  expect(portForward).toHaveBeenCalledWith(webContainer().sandboxId, [80, 81, 82]);
});

test('lists only pods with a running container as running', async () => {
  expect(JSON.parse((await send('/runningpods')).slice(4))).toMatchObject({ items: [{ metadata: { name: 'web' } }] });
});

test('serves and counts its health checks on all three ports', async () => {
  expect(await send('/healthz')).toBe('200 ok');
  for (const port of [ports.healthzPort, ports.readOnlyPort]) {
    expect(await (await fetch(`http://127.0.0.1:${port}/healthz`)).text()).toBe('ok');
  }
  expect(await send('/metrics/slis')).toContain('name="pleg",status="success"} 3');
});

test('counts its pods, containers and operations', async () => {
  const metrics = await send('/metrics');
  for (const line of [
    'kubelet_running_pods 1',
    'kubelet_desired_pods 2',
    'kubelet_started_pods_total 1',
    'kubelet_running_containers{container_state="exited"} 1',
    'kubelet_started_containers_total{container_type="container"} 1',
    'kubelet_started_containers_total{container_type="init_container"} 1',
    'kubelet_terminated_containers_total{container_type="init_container",exit_code="0",reason="Completed"} 1',
    'kubelet_pod_start_duration_seconds_count 1',
    'status="success",volume_plugin="kubernetes.io/downward-api"} 1',
    'kubelet_memory_qos_node_memory_low_bytes 0',
  ]) {
    expect(metrics).toContain(`${line}\n`);
  }
  expect(metrics).toMatch(/^kubelet_certificate_manager_server_ttl_seconds [1-9]/m);
  for (const name of [
    'pleg_relist_duration',
    'pleg_relist_interval',
    'pod_worker_duration',
    'cgroup_manager_duration',
  ]) {
    expect(metrics).toMatch(new RegExp(`^kubelet_${name}_seconds_count\\S* [1-9]`, 'm'));
  }
});

test('reports when a container started, and when its usage cannot be read', async () => {
  const startSeconds = Math.floor(webContainer().startedAtNs / 1e9);
  expect(await send('/metrics/resource')).toMatch(
    new RegExp(`^container_start_time_seconds\\S+ ${startSeconds}\\b`, 'm'),
  );
  jest.spyOn(rig.runtime, 'listContainerStats').mockRejectedValue(new Error('unavailable'));
  expect(await send('/metrics/resource')).toContain('scrape_error 1');
});

test('does not list a deleted pod whose containers it has yet to remove', async () => {
  rig.run('short-lived');
  await rig.until('the pod is ready', () => rig.isReady('short-lived'));
  expect(await send('/pods')).toContain('short-lived');

  const removeContainer = jest.spyOn(rig.runtime, 'removeContainer').mockRejectedValue(new Error('busy'));
  await rig.delete('short-lived');
  await rig.until('the removal has failed', () => removeContainer.mock.calls.length > 0);
  expect(await send('/pods')).not.toContain('short-lived');
});
