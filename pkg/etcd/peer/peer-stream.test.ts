import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { frameMessage } from '../../transport/grpc/message-reader.ts';
import { silentLogger } from '../../base/log.ts';
import type { Message } from '../raft/types.ts';
import { PeerStreams } from './peer-stream.ts';
import { encodePeerFrame, type PeerFrame } from '../wire/raft-codec.ts';

const message: Message = {
  type: 'heartbeat',
  from: 2n,
  to: 1n,
  term: 1,
  logTerm: 0,
  index: 0,
  commit: 9,
  entries: [],
  reject: false,
  rejectHint: 0,
  context: '',
};
const hello: PeerFrame = { kind: 'hello', clusterId: 7n, from: 2n, to: 1n, version: '3.6.8', peerUrls: [] };
const framed = (frame: PeerFrame): Buffer => frameMessage(encodePeerFrame(frame));

/** A connection of member 2 to member 1, which passes messages to `receive`. */
function connection(receive: (message: Message) => void): EventEmitter & { readonly destroy: jest.Mock } {
  const socket = Object.assign(new EventEmitter(), { destroy: jest.fn(), write: jest.fn(), writable: true });
  new PeerStreams({
    identity: { clusterId: 7n, memberId: 1n, version: '3.6.8' },
    isRemoved: () => false,
    onHello: () => undefined,
    onPing: () => undefined,
    receive,
    logger: silentLogger,
  }).take(socket as unknown as Socket);
  return socket;
}

test('a malformed frame closes the connection, after the frames before it', () => {
  const received: Message[] = [];
  const socket = connection((one) => received.push(one));
  const batch = framed({ kind: 'batch', messages: [message] });
  socket.emit('data', Buffer.concat([framed(hello), batch, frameMessage(Buffer.from([0xff, 0xff])), batch]));
  expect(received).toHaveLength(1);
  expect(socket.destroy).toHaveBeenCalledTimes(1);
});

test('a local error is not attributed to the peer', () => {
  const socket = connection(() => {
    throw new Error('a bug of ours');
  });
  const both = Buffer.concat([framed(hello), framed({ kind: 'batch', messages: [message] })]);
  expect(() => socket.emit('data', both)).toThrow('a bug of ours');
  expect(socket.destroy).not.toHaveBeenCalled();
});
