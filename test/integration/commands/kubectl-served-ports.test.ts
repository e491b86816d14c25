import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { sleep, SystemClock } from '../../../pkg/base/clock.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { type ControlPlane, startControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import { splitConnectionFlags } from '../../../pkg/kubectl/connection-flags.ts';
import { runKubectl } from '../../../pkg/kubectl/run.ts';
import type { MessageSocket, ExtendedTerminal } from '../../../pkg/kubectl/terminal.ts';
import { chooseContext, LazyTransport } from '../../../pkg/kubectl/host/connection.ts';
import { KubeconfigFiles } from '../../../pkg/kubectl/host/kubeconfig-files.ts';
import { processTerminal } from '../../../pkg/kubectl/host/process-terminal.ts';

const clock = new SystemClock();
let plane: ControlPlane;
let directoryPath: string;
let transport: LazyTransport;
let terminal: ExtendedTerminal;

beforeAll(async () => {
  plane = await startControlPlane({ nodes: 1, containers: 'simulated' });
  directoryPath = temporaryDirectory('served-ports-');
  const file = path.join(directoryPath, 'kubeconfig');
  writeFileSync(file, plane.kubeconfig);
  const { connection } = splitConnectionFlags([`--kubeconfig=${file}`]);
  const files = new KubeconfigFiles(file);
  transport = new LazyTransport(() => chooseContext(files, connection), clock);
  terminal = processTerminal({ transport, clock, namespace: 'default' }, files);
  await kubectl('run web --image=nginx');
  await kubectl('wait --for=condition=Ready pod/web --timeout=60s');
});
afterAll(async () => {
  transport.close();
  await plane.stop();
});

interface Running {
  /** Returns the standard output so far. */
  readonly out: () => string;
  readonly ended: Promise<number>;
  stop(): void;
}

function start(line: string, more: Partial<ExtendedTerminal> = {}): Running {
  const written: string[] = [];
  const stopping = new AbortController();
  const write = (text: string): void => void written.push(text);
  const ended = runKubectl(line.split(' '), { ...terminal, out: write, err: write, ...more }, stopping.signal);
  return { out: () => written.join(''), ended, stop: () => stopping.abort(new Error('interrupted')) };
}

async function kubectl(line: string, more?: Partial<ExtendedTerminal>): Promise<string> {
  const running = start(line, more);
  await running.ended;
  return running.out();
}

/** Waits for the command to print an address. */
async function addressOf({ out, ended }: Running, pattern: RegExp): Promise<string> {
  let hasEnded = false;
  void ended.then(() => {
    hasEnded = true;
  });
  for (;;) {
    const [, address] = pattern.exec(out()) ?? [];
    if (address !== undefined) return address;
    if (hasEnded) throw new Error(`ended: ${out()}`);
    await sleep(clock, 20);
  }
}

test('port-forward forwards a local port to the pod', async () => {
  const running = start('port-forward pod/web :80 --address=127.0.0.1');
  const address = await addressOf(running, /Forwarding from (127\.0\.0\.1:\d+) -> 80\n/);
  const reply = await fetch(`http://${address}/`);
  expect([reply.status, await reply.text()]).toEqual([200, expect.stringContaining('nginx')]);
  expect(running.out()).toContain(`Handling connection for ${address.split(':')[1]}\n`);
  running.stop();
  await running.ended;
  await expect(fetch(`http://${address}/`)).rejects.toThrow();
});

test('proxy serves the API, but rejects other hosts and exec requests', async () => {
  const running = start('proxy --port=0 --api-prefix=/k8s');
  const address = await addressOf(running, /Starting to serve on (127\.0\.0\.1:\d+)\n/);
  const send = async (where: string): Promise<number> => (await fetch(`http://${address}${where}`)).status;
  expect(await (await fetch(`http://${address}/k8s/api/v1/namespaces/default`)).json()).toMatchObject({
    metadata: { name: 'default' },
  });
  expect(await send('/k8s/api/v1/namespaces/default/pods/web/exec?command=ls')).toBe(403);
  expect(await send('/k8s/api/v1/namespaces/default/pods/web/%65xec?command=ls')).toBe(403);
  expect(await send('/k8s//api/v1/namespaces/default/pods/web/exec?command=ls')).toBe(403);
  expect(await send('/api/v1')).toBe(404);
  running.stop();
  await running.ended;
});

/** Fakes a container by running its commands on the host, in a temporary directory. */
async function openContainer(where: string): Promise<MessageSocket> {
  const [program = '', ...words] = new URL(where, 'http://server').searchParams.getAll('command');
  const child: ChildProcess = spawn(program, words, { cwd: directoryPath, stdio: ['pipe', 'pipe', 'pipe'] });
  async function* messages(): AsyncGenerator<Uint8Array> {
    const closed = once(child, 'close');
    for await (const chunk of child.stdout ?? []) yield Buffer.concat([Buffer.of(1), chunk as Buffer]);
    const [code] = await closed;
    const causes = [{ reason: 'ExitCode', message: String(code) }];
    const status = code === 0 ? { status: 'Success' } : { status: 'Failure', details: { causes } };
    yield Buffer.concat([Buffer.of(3), Buffer.from(JSON.stringify(status))]);
  }
  return {
    messages: messages(),
    send: (message) => {
      if (message[0] === 0) child.stdin?.write(message.subarray(1));
      if (message[0] === 255) child.stdin?.end();
    },
    close: () => undefined,
  };
}

test('cp copies a file into a pod, and back', async () => {
  const openSocket = { openSocket: openContainer };
  const [from, to] = [path.join(directoryPath, 'from'), path.join(directoryPath, 'to')];
  writeFileSync(from, 'copied');
  expect(await kubectl(`cp ${from} default/web:there`, openSocket)).toBe('');
  expect(await kubectl(`cp web:there ${to}`, openSocket)).toBe('');
  expect(await terminal.readFile(to)).toBe('copied');
  expect(await kubectl(`cp ${directoryPath}/none web:x`, openSocket)).toBe(
    `error: ${directoryPath}/none doesn't exist in local filesystem\n`,
  );
});
