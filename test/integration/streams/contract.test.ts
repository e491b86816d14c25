import { once } from 'node:events';
import { truncateSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import path from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { create } from 'tar';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { loopback, stdoutFrames } from '../../robustness/streams/node-rig.ts';
import { inFlightBytesMax, Receiver, Sender } from '../../robustness/streams/peers.ts';
import { forwarders, nodeCommandOutput, receive, routes, Workbench } from '../../robustness/streams/routes.ts';

let workbench: Workbench;
let sender: Sender;
let receiver: Receiver;

beforeEach(async () => {
  workbench = await new Workbench().start();
  sender = new Sender();
  receiver = new Receiver();
});
afterEach(async () => {
  sender.destroy();
  await workbench.stop();
});

const ignore = (): void => undefined;

async function expectBackpressure(transfer: Promise<void>): Promise<void> {
  await sender.blocked();
  expect(sender.sentBytes).toBeLessThan(inFlightBytesMax);
  sender.finish();
  receiver.proceed();
  await transfer;
  expect(receiver.receivedBytes).toBe(sender.sentBytes);
}

describe.each(Object.entries(routes))('%s', (_, route) => {
  test('waits for a slow receiver, and loses nothing', async () => {
    await expectBackpressure(route(workbench, sender, receiver.stall()));
  });

  test('stops the sender when the receiver leaves', async () => {
    const transfer = route(workbench, sender, receiver.stall()).catch(ignore);
    await sender.blocked();
    receiver.destroy();
    await transfer;
    await until('the sender to be closed', () => sender.destroyed);
  });

  test('fails when the sender breaks', async () => {
    const transfer = route(workbench, sender, receiver);
    await receiver.started();
    sender.destroy(new Error('broken'));
    await expect(transfer).rejects.toThrow(/exit code 1: \S|ECONNRESET|aborted/);
  });
});

test('a command on a node of the docker driver waits for a slow receiver', async () => {
  await expectBackpressure(nodeCommandOutput(sender, receiver.stall()));
});

describe.each(Object.entries(forwarders))('%s', (_, forwarder) => {
  test('serves the next connection after a canceled download', async () => {
    const target = createServer().once('connection', (socket) => {
      pipeline(sender, socket).catch(ignore);
      target.on('connection', (next) => next.end('hello'));
    });
    const port = await forwarder(workbench, await workbench.rig.serve(target));
    const download = connect(port, loopback);
    await once(download, 'data');
    download.destroy();
    expect(await text(connect(port, loopback))).toBe('hello');
    await until('the sender to be closed', () => sender.destroyed);
  });

  test('passes on a reset that arrives together with data', async () => {
    const target = createServer((socket) => {
      socket.once('data', () => socket.write('half', () => socket.resetAndDestroy()));
    });
    const port = await forwarder(workbench, await workbench.rig.serve(target));
    const client = connect({ host: loopback, port, allowHalfOpen: true });
    client.write('request');
    await expect(receive(client, receiver)).rejects.toThrow('ECONNRESET');
    expect(receiver.receivedBytes).toBe('half'.length);
  });

  test('passes on the response to a request that has ended', async () => {
    const target = createServer({ allowHalfOpen: true }, (socket) => {
      socket.resume().on('end', () => socket.end('done'));
    });
    const port = await forwarder(workbench, await workbench.rig.serve(target));
    expect(await text(connect({ host: loopback, port, allowHalfOpen: true }).end('request'))).toBe('done');
  });
});

describe.each(['API server', 'kubelet'] as const)('when the %s exits', (component) => {
  test.each(['exec box -- migrate', 'attach -q box', 'logs -f box'])('kubectl %s fails', async (line) => {
    workbench.rig.process = (engine) => void Readable.from(stdoutFrames(oneChunk())).pipe(engine, { end: false });
    workbench.rig.log = (response) => response.write('begun\n');
    const { exitCode, stderr } = workbench.kubectl(line, { stdout: receiver });
    await receiver.started();
    workbench.rig.kill(component);
    expect(await exitCode).toBe(1);
    expect(stderr()).toMatch(/close 1006|connection to the node closed|connection lost/);
  });

  test('kubectl port-forward fails, and resets its connections', async () => {
    const targetPort = await workbench.rig.serve(createServer((socket) => socket.write('begun')));
    const { port, exitCode, stderr } = await workbench.listen(`port-forward box :${targetPort}`);
    const download = pipeline(connect(port, loopback), receiver);
    await receiver.started();
    workbench.rig.kill(component);
    await expect(download).rejects.toThrow('ECONNRESET');
    expect(await exitCode).toBe(1);
    expect(stderr()).toBe('error: lost connection to pod\n');
  });
});

function oneChunk(): Readable {
  return Readable.from([Buffer.from('begun\n')]);
}

test('a command that exits without reading its input succeeds, and its streams are released', async () => {
  workbench.rig.process = (engine) => void sender.blocked().then(() => engine.end());
  expect(await workbench.kubectl('exec -i box -- true', { stdin: sender }).exitCode).toBe(0);
  await workbench.rig.released();
});

test('kubectl logs --prefix prints an endless line in parts, with one prefix', async () => {
  const part = 'x'.repeat(2 ** 21);
  let output = '';
  const stdout = new PassThrough().on('data', (data: Buffer) => (output += data.toString()));
  workbench.rig.log = (response) => {
    response.write(part);
    void until(() => output !== '').then(() => response.end('\nnext\n'));
  };
  expect(await workbench.kubectl('logs --prefix box', { stdout }).exitCode).toBe(0);
  expect(output.replace(part, 'PART')).toBe('[pod/box/main] PART\n[pod/box/main] next\n');
});

describe('kubectl cp', () => {
  let directory: string;
  beforeEach(() => {
    directory = temporaryDirectory('cp-');
    writeFileSync(path.join(directory, 'large'), '');
    truncateSync(path.join(directory, 'large'), 2 ** 30);
  });

  test('to a pod fails when the connection is lost', async () => {
    workbench.rig.process = (engine, [program]) => (program === 'tar' ? engine.pipe(receiver) : engine.end());
    const { exitCode } = workbench.kubectl(`cp ${directory}/large box:/tmp`);
    await receiver.started();
    workbench.rig.kill('API server');
    expect(await exitCode).toBe(1);
  });

  test('from a pod stops at the first file that it cannot write', async () => {
    const archive = Readable.from(create({ cwd: directory, maxReadSize: 2 ** 16 }, ['large']));
    workbench.rig.process = (engine) => void pipeline(archive, stdoutFrames, engine).catch(ignore);
    const { exitCode, stderr } = workbench.kubectl(`cp box:large ${directory}/large/below-a-file`);
    expect(await exitCode).toBe(1);
    expect(stderr()).toMatch(/^error: .*EEXIST/);
    expect(archive.readableEnded).toBe(false);
  });
});
