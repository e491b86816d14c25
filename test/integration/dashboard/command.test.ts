import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { blockOf, repository } from '../../repository/docs/code-blocks.ts';

let home = '';
let cluster: Server;

beforeAll(async () => {
  home = temporaryDirectory('page-command-');
  cluster = createServer((_request, response) => response.end('{"kind":"PodList"}'));
  await once(cluster.listen(0, '127.0.0.1'), 'listening');
  const server = `http://127.0.0.1:${(cluster.address() as AddressInfo).port}`;
  const kubeconfig = {
    'current-context': 'shop',
    clusters: [{ name: 'shop', cluster: { server } }],
    contexts: [{ name: 'shop', context: { cluster: 'shop', user: '' } }],
  };
  mkdirSync(path.join(home, '.kube'));
  writeFileSync(path.join(home, '.kube/config'), JSON.stringify(kubeconfig));
  copyFileSync(path.join(repository, 'package.json'), path.join(home, 'a-pod-gets-a-node.json.gz'));
});
afterAll(() => {
  cluster.close();
});

/** Starts a command, waits for the URL that it prints, and passes that to `use`. */
async function withAddress(command: string, use: (address: URL) => Promise<void>): Promise<void> {
  const env = { ...process.env, HOME: home, MAKEFLAGS: '' };
  const child = spawn('bash', ['-c', command], {
    cwd: repository,
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const ended = once(child, 'exit');
  try {
    let [printed, address] = ['', ''];
    // Make may print build output first.
    for await (const part of child.stdout.setEncoding('utf8')) {
      printed += String(part);
      address = /^(http.*)\n/m.exec(printed)?.[1] ?? '';
      if (address !== '') break;
    }
    await use(new URL(address));
  } finally {
    // Kill the process group: Make and its children.
    if (child.exitCode === null) process.kill(-(child.pid ?? 0), 'SIGTERM');
    await ended;
  }
}

const tokenOf = ({ hash }: URL): string => new URLSearchParams(hash.slice(1)).get('token') ?? '';

async function get(address: URL, url: string): Promise<string> {
  const response = await fetch(new URL(url, address), { headers: { authorization: `Bearer ${tokenOf(address)}` } });
  return `${response.status} ${await response.text()}`;
}

const [ofCluster = '', ofRecording = ''] = blockOf('docs/dashboard.md', 'make dashboard').trim().split('\n');

test('serves the dashboard for a kubeconfig', async () => {
  await withAddress(ofCluster, async (address) => {
    expect(await get(address, '/dashboard/')).toMatch(/^200 <!doctype html>/);
    expect(await get(address, '/api/v1/pods')).toBe('200 {"kind":"PodList"}');
    expect((await fetch(new URL('/api/v1/pods', address))).status).toBe(401);
  });
});

test('serves the dashboard for a recording', async () => {
  await withAddress(ofRecording.replace('recordings', home), async (address) => {
    const recording = new URLSearchParams(address.hash.slice(1)).get('recording') ?? '';
    expect(await get(address, recording)).toContain('200 {\n  "name": "coxswain"');
    expect(await get(address, '/api/v1/pods')).toContain('404 this server only serves a recording');
    expect((await fetch(new URL(recording, address))).status).toBe(401);
  });
});

test('serves the playground', async () => {
  await withAddress(blockOf('docs/dashboard.md', 'make playground'), async (address) => {
    const page = await (await fetch(address)).text();
    const [, worker = ''] = /data-worker="([^"]+)"/.exec(page) ?? [];
    expect((await fetch(new URL(worker, address))).status).toBe(200);
  });
});
