import { createServer } from 'node:net';
import type { Readable } from 'node:stream';
import { finished, pipeline } from 'node:stream/promises';
import { until } from '../../../pkg/base/testing/until.ts';
import {
  commandProtocols,
  openSession,
  portProtocols,
  type Protocol,
  requestUpgrade,
  type Session,
} from '../../upstream/streams/session.ts';
import { NodeRig, stdoutFrames } from './node-rig.ts';
import { Receiver, Sender } from './peers.ts';

const rig = new NodeRig();
let url: string;

beforeAll(async () => {
  url = await rig.start();
});
afterAll(() => rig.stop());

const sizes = [10, 300_000];
const ignore = (): void => undefined;

async function open(protocol: Protocol, request: string): Promise<Session> {
  const path = `/api/v1/namespaces/default/pods/box/${request}`;
  return openSession(await requestUpgrade({ url }, protocol, path), path);
}

/** Reads slowly, and reports its progress, as `tar -xv` does. */
async function* readAndReport(input: Readable, receiver: Receiver): AsyncGenerator<Buffer> {
  try {
    for await (const chunk of input.iterator({ destroyOnReturn: false })) {
      receiver.write(chunk);
      await new Promise(setImmediate);
      yield Buffer.from('read\n');
    }
  } finally {
    receiver.end();
  }
}

describe.each(commandProtocols)('a command over %s', (protocol) => {
  test.each(sizes)('gets all %i bytes that its client sent before closing', async (size) => {
    const receiver = new Receiver();
    rig.process = (engine) => void pipeline(stdoutFrames(readAndReport(engine, receiver)), engine).catch(ignore);
    const session = await open(protocol, 'exec?command=tar&stdin=true&stdout=true');
    session.send('stdin', 'x'.repeat(size));
    session.close();
    await finished(receiver);
    expect(receiver.receivedBytes).toBe(size);
    await rig.released();
  });

  test('is disconnected when a client leaves that has sent no input', async () => {
    const sender = new Sender();
    rig.process = (engine) => {
      engine.on('close', () => sender.destroy()).resume();
      pipeline(sender, stdoutFrames, engine).catch(ignore);
    };
    const session = await open(protocol, 'attach?stdin=true&stdout=true');
    await until('the first output', () => sender.sentBytes > 0);
    session.close();
    await until('the sender to be closed', () => sender.destroyed);
  });
});

describe.each(portProtocols)('a port that is forwarded over %s', (protocol) => {
  test.each(sizes)('gets all %i bytes that its client sent before closing', async (size) => {
    const receiver = new Receiver();
    const server = createServer({ allowHalfOpen: true }, (socket) => {
      pipeline(readAndReport(socket, receiver), socket).catch(ignore);
    });
    const session = await open(protocol, `portforward?ports=${await rig.serve(server)}`);
    session.send('data', 'x'.repeat(size));
    session.close();
    await finished(receiver);
    expect(receiver.receivedBytes).toBe(size);
    await rig.released();
  });
});
