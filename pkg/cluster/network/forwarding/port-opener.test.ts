// Runs the real script and the real opener, and a client in place of the port forwarder.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';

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

linuxTest('one opener starts for the first port, serves every forwarder, and ends with the channel', async () => {
  const opener = [process.execPath, '--eval', `import(${source}).then(({ servePorts }) => servePorts())`];
  const shell = spawn('sh', [script, ...opener], { stdio: ['ignore', 'inherit', 'inherit', 'pipe'] });
  const channel = shell.stdio[3];
  const openerPid = (): string => readFileSync(`/proc/${shell.pid}/task/${shell.pid}/children`, 'utf8');
  const runClient = (): Promise<string> => {
    const client = spawn(process.execPath, ['--input-type=module', '--eval', clientSource], {
      stdio: ['ignore', 'pipe', 'inherit', channel],
      env: { NODE_CHANNEL_FD: '3' },
    });
    return text(client.stdout as NodeJS.ReadableStream);
  };
  try {
    expect(openerPid()).toBe('');
    expect(await runClient()).toBe('Server,Socket,taken,Socket\n');
    const firstPid = openerPid();
    expect(await runClient()).toBe('Server,Socket,taken,Socket\n');
    expect(openerPid()).toBe(firstPid);
  } finally {
    channel?.destroy();
  }
  await once(shell, 'exit');
});
