// Usage: agent.ts NAME
// A client or pod of the test, in its own network namespace. It responds to HTTP and UDP on port 8080 with its name and
// the client's address, and sends requests on command from /run/NAME.sock. Path sockets work across namespaces.
import { createSocket } from 'node:dgram';
import { createServer, get } from 'node:http';
import { createConnection, createServer as createTcpServer } from 'node:net';

const name = process.argv[2] ?? '';
const deadlineMs = 20_000;
const plain = (address: string | undefined): string => (address ?? '').replace('::ffff:', '');

createServer((request, response) => {
  response.setHeader('connection', 'close');
  response.end(`${name} ${plain(request.socket.remoteAddress)}`);
}).listen(8080, '::');
/** Responds to every line on a persistent connection with its name. */
createTcpServer((socket) => socket.on('data', () => socket.write(name)).on('error', () => undefined)).listen(
  8081,
  '::',
);
for (const kind of ['udp4', 'udp6'] as const) {
  const socket = createSocket({ type: kind, ipv6Only: kind === 'udp6' });
  socket.on('message', (_, from) => socket.send(`${name} ${from.address}`, from.port, from.address));
  socket.bind(8080);
}

const probeHttp = (host: string, port: number): Promise<string> =>
  new Promise((resolve) => {
    const request = get({ host, port, agent: false, timeout: deadlineMs }, (response) => {
      let text = '';
      response.on('data', (chunk: Buffer) => (text += chunk.toString()));
      response.on('end', () => resolve(text));
    });
    request.on('timeout', () => request.destroy(Object.assign(new Error('no answer'), { code: 'TIMEOUT' })));
    request.on('error', (err: NodeJS.ErrnoException) => resolve(err.code ?? err.message));
  });

const probeUdp = (host: string, port: number): Promise<string> =>
  new Promise((resolve) => {
    const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4');
    const end = (answer: string): void => {
      clearTimeout(timer);
      socket.close();
      resolve(answer);
    };
    const timer = setTimeout(() => end('TIMEOUT'), deadlineMs);
    socket.on('message', (answer) => end(answer.toString()));
    socket.on('error', (err: NodeJS.ErrnoException) => end(err.code ?? err.message));
    socket.connect(port, host, () => socket.send('who'));
  });

const held = new Map<string, ReturnType<typeof createConnection>>();
/** Sends a request on a persistent connection, which the first request opens. */
const probeHeld = (host: string, port: number): Promise<string> =>
  new Promise((resolve) => {
    const socket = held.get(`${host} ${port}`) ?? createConnection({ host, port });
    held.set(`${host} ${port}`, socket);
    socket.removeAllListeners();
    socket.once('data', (answer) => resolve(answer.toString()));
    socket.once('error', (err: NodeJS.ErrnoException) => resolve(err.code ?? err.message));
    socket.write('who\n');
  });

createServer((request, response) => {
  const [, how = '', host = '', port = ''] = (request.url ?? '').split('/');
  const probe = { http: probeHttp, udp: probeUdp, held: probeHeld }[how] ?? probeHttp;
  void probe(decodeURIComponent(host), Number(port)).then((answer) => response.end(answer));
}).listen(`/run/${name}.sock`);
