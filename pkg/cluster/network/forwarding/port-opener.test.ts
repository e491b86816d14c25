// Runs the real script and the real opener, and a client in place of the port forwarder.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { poll } from '../../host/poll.ts';

const script = path.resolve('deploy/node/await-request.sh');
const source = JSON.stringify(path.resolve('pkg/cluster/network/forwarding/port-opener.ts'));

const clientSource = `
  const { openHostPorts } = await import(${source});
  const requests = [{ protocol: 'TCP', candidates: [0] }, { protocol: 'UDP', candidates: [0] }];
  const first = await openHostPorts(requests);
  const second = await openHostPorts([{ protocol: 'TCP', candidates: [first[0].port] }, requests[1]]);
  console.log([...first, ...second].map((listener) => listener?.server.constructor.name ?? 'taken').join());
  process.exit();`;

const linuxTest = process.platform === 'linux' ? test : test.skip;
const opened = 'Server,Socket,taken,Socket\n';

function startScript(idleMs: number) {
  // Unlike BusyBox, the host's shell needs a blocking channel. A child's standard input is made blocking.
  const openerSource = `
    process.on('exit', () => child_process.spawnSync('true', { stdio: [3] }));
    import(${source}).then(({ servePorts }) => servePorts(${idleMs}));`;
  const opener = [process.execPath, '--eval', openerSource];
  const shell = spawn('sh', [script, ...opener], { stdio: ['ignore', 'inherit', 'inherit', 'pipe'] });
  const exited = once(shell, 'exit');
  const channel = shell.stdio[3];
  return {
    openerPid: (): string => readFileSync(`/proc/${shell.pid}/task/${shell.pid}/children`, 'utf8'),
    runClient(): Promise<string> {
      const client = spawn(process.execPath, ['--input-type=module', '--eval', clientSource], {
        stdio: ['ignore', 'pipe', 'inherit', channel],
        env: { NODE_CHANNEL_FD: '3' },
      });
      return text(client.stdout as NodeJS.ReadableStream);
    },
    async [Symbol.asyncDispose](): Promise<void> {
      channel?.destroy();
      await exited;
    },
  };
}

linuxTest('one opener starts for the first port, serves every forwarder, and ends with the channel', async () => {
  await using shell = startScript(600_000);
  expect(shell.openerPid()).toBe('');
  expect(await shell.runClient()).toBe(opened);
  const firstPid = shell.openerPid();
  expect(await shell.runClient()).toBe(opened);
  expect(shell.openerPid()).toBe(firstPid);
});

linuxTest('an idle opener exits, and the next port starts another', async () => {
  await using shell = startScript(200);
  expect(await shell.runClient()).toBe(opened);
  expect(await poll(() => shell.openerPid() === '', 10_000)).toBe(true);
  expect(await shell.runClient()).toBe(opened);
});
