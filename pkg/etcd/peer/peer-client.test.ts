import { createServer } from 'node:net';
import { credentials } from '@grpc/grpc-js';
import { listen } from '../../base/http/listen.ts';
import { createPeerClient } from './peer-client.ts';

test.each(['http_proxy', 'https_proxy', 'grpc_proxy'])('a member connects to its peer despite %s', async (variable) => {
  const peer = createServer((socket) => socket.destroy());
  const proxy = createServer((socket) => socket.destroy());
  const firstContacted = new Promise((resolve) => {
    peer.on('connection', () => resolve('the peer'));
    proxy.on('connection', () => resolve('the proxy'));
  });
  const peerPort = await listen(peer, { host: '127.0.0.1', port: 0 });
  const proxyPort = await listen(proxy, { host: '127.0.0.1', port: 0 });
  const environment = jest.replaceProperty(process, 'env', { [variable]: `http://127.0.0.1:${proxyPort}` });
  const client = createPeerClient(`http://127.0.0.1:${peerPort}`, credentials.createInsecure());
  try {
    client.getChannel().getConnectivityState(true);
    expect(await firstContacted).toBe('the peer');
  } finally {
    environment.restore();
    client.close();
    peer.close();
    proxy.close();
  }
});
