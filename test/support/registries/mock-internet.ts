// mock-internet.ts LAYOUT DIRECTORY ADDRESS   Runs the servers of `MockHost` until its standard input closes.
import { createSocket } from 'node:dgram';
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { decode, encode } from 'dns-packet';
import { startMockRegistries } from './mock-registries.ts';

const [layout = '', directory = '', address = ''] = process.argv.slice(2);
const log = (line: string): void => appendFileSync(path.join(directory, 'requests.log'), `${line}\n`);

// A web server at every address of the namespace.
createServer(({ socket }, response) => {
  log(`web ${socket.localAddress}`);
  response.end('a page');
}).listen(8000, '0.0.0.0');

// A resolver on the loopback, as systemd-resolved is. It knows one name.
const resolver = createSocket('udp4', (message, from) => {
  const { id, questions = [] } = decode(message);
  const [{ name, type } = { name: '', type: 'A' }] = questions;
  const isKnown = name === 'web.example';
  const answers = isKnown && type === 'A' ? [{ name, type, ttl: 9, data: address } as const] : [];
  const flags = 0x180 | (isKnown ? 0 : 3);
  resolver.send(encode({ id, type: 'response', flags, questions, answers }), from.port, from.address);
}).bind(53, '127.0.0.53');

void startMockRegistries({ layout, directory, address, log }).then(() => process.stdout.write('ready\n'));
process.stdin.on('end', () => process.exit()).resume();
