/** Runs the action's two steps around a stand-in for Coxswain, with a mock of the cache service. */
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { buffer, json } from 'node:stream/consumers';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';

const root = temporaryDirectory('action-');
const at = (file: string): string => path.join(root, file);
const read = (file: string): string => readFileSync(at(file), 'utf8');
const uploaded = new Map<string, Buffer>();
const stored = new Set<string>();
let origin = '';

async function respond(request: IncomingMessage): Promise<Buffer | string | undefined> {
  const { url = '', method } = request;
  if (method === 'PUT') return void uploaded.set(url, await buffer(request));
  if (method === 'GET') return uploaded.get(url);
  const { key } = (await json(request)) as { readonly key: string };
  const signed = `${origin}/${key}?signature=secret`;
  if (url.endsWith('/FinalizeCacheEntryUpload')) stored.add(key);
  const ok = stored.has(key) || url.endsWith('/CreateCacheEntry');
  return JSON.stringify({ ok, signed_upload_url: signed, signed_download_url: signed });
}
/** A real server may close a connection at any time between two requests. */
const used = new WeakSet<object>();
const service = createServer((request, response) => {
  if (used.has(request.socket)) request.socket.destroy();
  else void respond(request).then((body) => response.end(body));
  used.add(request.socket);
});

const scripts = {
  'checkout/dist/coxswain/start.cjs': `const fs = require('fs');
    const [, , command, , file] = process.argv;
    if (command === 'save') fs.writeFileSync(file, 'snapshot');
    else if (command === 'tunnel') console.log('tunnel', process.argv[3]);
    else if (command === 'version') console.log('{"kubernetes": "v1.38.0"}');
    else if (command === 'kubectl') console.log('{"serverVersion": {"gitVersion": "v1.34.3"}}');
    else fs.copyFileSync('kind', file + '/kind');`,
  kind: '#!/bin/sh\n[ "$1" != get ] || exec echo "$EXISTING"; echo "kind $*"; mkdir -p cache/coxswain/images; [ "$1" != "$FAILING" ]',
  'bin/sudo': '#!/bin/sh',
  [`tools/kubectl/v1.34.3/${process.arch}/kubectl`]: '',
  [`tools/kubectl/v1.35.0/${process.arch}/kubectl`]: '',
  [`tools/kubectl/v1.38.0/${process.arch}/kubectl`]: '',
};

beforeAll(async () => {
  for (const name of ['deploy/action', 'deploy/images/nodejs.sha256'])
    cpSync(path.resolve(__dirname, '../../..', name), at(`checkout/${name}`), { recursive: true });
  for (const [file, text] of Object.entries(scripts)) {
    mkdirSync(path.dirname(at(file)), { recursive: true });
    writeFileSync(at(file), text, { mode: 0o755 });
  }
  await once(service.listen(0, '127.0.0.1'), 'listening');
  origin = `http://127.0.0.1:${(service.address() as AddressInfo).port}`;
});
afterAll(() => {
  service.close().closeAllConnections();
});

/** Runs a job on a fresh runner. The log ends with the outputs. */
async function job(variables: Readonly<Record<string, string>>): Promise<string> {
  const env = {
    ...{ GITHUB_PATH: at('path'), GITHUB_OUTPUT: at('output'), GITHUB_STATE: at('state') },
    ...{ RUNNER_TEMP: at('temp'), RUNNER_TOOL_CACHE: at('tools'), XDG_CACHE_HOME: at('cache') },
    ...{ ACTIONS_RESULTS_URL: origin, ACTIONS_RUNTIME_TOKEN: 'secret', ACTIONS_CACHE_SERVICE_V2: 'true' },
    PATH: `${at('bin')}:${process.env['PATH']}`,
    ...variables,
  };
  const script = `cd "$1"; exec 2>&1; rm -rf temp cache; mkdir temp; : > output; : > state; : > path
    "$2" checkout/deploy/action/main.mjs; echo "main: $?"
    env $(sed s/^/STATE_/ state) "$2" checkout/deploy/action/post.mjs; echo "post: $?"`;
  const { stdout } = await runCommand('sh', ['-c', script, 'sh', root, process.execPath], { env });
  return stdout + read('output');
}

test('a second job restores the nodes and the prepared cluster, and no log has a secret', async () => {
  const inputs = { INPUT_CLUSTER_NAME: 'ci', INPUT_CACHE_KEY: '1', INPUT_PREPARE: 'echo preparing' };
  const first = await job(inputs);
  expect(first).toMatch(/create cluster --name=ci\ntunnel ci\npreparing\n[^]*main: 0\nkind delete cluster --name=ci\n/);
  expect(first).toContain('post: 0\ncache_hit=false');
  const second = await job(inputs);
  expect(second).toMatch(
    /Restored coxswain-nodes[^]*create cluster --name=ci --from=\S+\ntunnel ci\nmain: 0[^]*cache_hit=true/,
  );
  expect(first + second).not.toContain('secret');
  expect(await job({ ...inputs, INPUT_CACHE_KEY: '2' })).toContain('preparing');
});

test('fast_timers applies to later steps, and does not use a cluster that was cached without it', async () => {
  const inputs = { INPUT_CACHE_KEY: 'timers', INPUT_PREPARE: 'echo "fast=$COXSWAIN_FAST_TIMERS."' };
  expect(await job(inputs)).toContain('fast=.');
  expect(await job({ ...inputs, INPUT_FAST_TIMERS: 'true', GITHUB_ENV: at('variables') })).toContain('fast=1.');
  expect(read('variables')).toBe('COXSWAIN_FAST_TIMERS=1\n');
});

test.each([
  ['that of the cluster', {}, 'v1.34.3'],
  ['the default one without a cluster', { INPUT_INSTALL_ONLY: 'true' }, 'v1.38.0'],
  ['the requested one', { INPUT_KUBECTL_VERSION: 'v1.35.0' }, 'v1.35.0'],
])("kubectl's version is %s", async (_, inputs, version) => {
  await job(inputs);
  expect(read('path')).toContain(at(`tools/kubectl/${version}/`));
});

test('a failed creation is cleaned up, and a failed cleanup can be ignored', async () => {
  expect(await job({ FAILING: 'create' })).toMatch(/::error::.*\nmain: 1\nkind delete cluster --name=chart-testing/);
  expect(await job({ FAILING: 'delete' })).toContain('post: 1');
  expect(await job({ FAILING: 'delete', INPUT_IGNORE_FAILED_CLEAN: 'true' })).toContain('post: 0');
});

test('a cluster that the runner already has is not deleted', async () => {
  const log = await job({ EXISTING: 'chart-testing', FAILING: 'create' });
  expect(log).toContain('main: 1');
  expect(log).not.toContain('kind delete');
});

test('a bad input is rejected before anything changes', async () => {
  expect(await job({ INPUT_REGISTRY: 'yes' })).toBe(
    '::error::registry must be true or false, not "yes"\nmain: 1\npost: 0\n',
  );
});
