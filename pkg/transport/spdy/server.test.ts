import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { SpdyClient } from './client.ts';
import { encodeSynStream } from './frames.ts';
import { SpdyServer } from './server.ts';

async function pair(
  onStream: (stream: Duplex, headers: ReadonlyMap<string, string>) => void,
): Promise<{ readonly client: Socket; readonly server: SpdyServer; readonly close: () => void }> {
  const listener = createServer({ allowHalfOpen: true });
  await new Promise<void>((resolve) => {
    listener.listen(0, '127.0.0.1', resolve);
  });
  const accepted = new Promise<SpdyServer>((resolve) => {
    listener.once('connection', (socket) => resolve(new SpdyServer(socket, Buffer.alloc(0), onStream)));
  });
  const client = connect((listener.address() as AddressInfo).port, '127.0.0.1');
  return { client, server: await accepted, close: () => listener.close() };
}

test('streams carry both directions, end separately, and close with the connection', async () => {
  const { client, server, close } = await pair((stream, headers) => {
    stream.write(`${headers.get('streamtype')}:`);
    stream.pipe(stream);
  });
  const spdy = new SpdyClient(client, Buffer.alloc(0), () => undefined);
  const responses = await Promise.all(
    ['stdout', 'stderr'].map(
      (streamtype) =>
        new Promise<string>((resolve) => {
          let text = '';
          const stream = spdy.open(
            { streamtype },
            {
              onData: (payload) => {
                text += payload.toString();
              },
              onEnd: () => resolve(text),
            },
          );
          stream.write(Buffer.from('hello'));
          stream.end();
        }),
    ),
  );
  expect(responses).toEqual(['stdout:hello', 'stderr:hello']);
  spdy.close();
  await server.closed;
  close();
});

test('reads a header block that kubectl 1.20 compressed with the dictionary of SPDY/3', async () => {
  const block = Buffer.from('78f9e3c6a7c26260606004a7b392a2d4c45c6851c29a0a0a6800000000ffff', 'hex');
  const seen = new Promise<ReadonlyMap<string, string>>((resolve) => {
    void pair((_stream, headers) => resolve(headers)).then(({ client, close }) => {
      client.write(encodeSynStream(1, block));
      close();
      void seen.then(() => client.destroy());
    });
  });
  expect([...(await seen)]).toEqual([['streamtype', 'error']]);
});

test('a stream that ends while its reader is slow does not stop the others', async () => {
  const opened: Duplex[] = [];
  let notify: () => void = () => undefined;
  const second = new Promise<void>((resolve) => {
    notify = resolve;
  });
  // The first stream is never read.
  const { client, server, close } = await pair((stream) => {
    if (opened.push(stream) === 2) notify();
  });
  const spdy = new SpdyClient(client, Buffer.alloc(0), () => undefined);
  const events = { onData: () => undefined, onEnd: () => undefined };
  const first = spdy.open({ streamtype: 'first' }, events);
  first.write(Buffer.alloc(20_000));
  first.end();
  spdy.open({ streamtype: 'second' }, events);
  await second;
  for (const stream of opened) stream.destroy();
  spdy.close();
  await server.closed;
  close();
});
