import { spawn } from 'node:child_process';
import { createServer } from 'node:net';
import { listen } from '../../../pkg/base/http/listen.ts';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';

test('a login goes to the member, and not to a proxy', async () => {
  const member = createServer((socket) => socket.destroy());
  const proxy = createServer((socket) => socket.destroy());
  const memberPort = await listen(member, { host: '127.0.0.1', port: 0 });
  const proxyPort = await listen(proxy, { host: '127.0.0.1', port: 0 });
  const args = [`--endpoints=127.0.0.1:${memberPort}`, '--user=root:secret', '--command-timeout=1m', 'get', 'key'];
  const env = { http_proxy: `http://127.0.0.1:${proxyPort}` };
  const child = spawn(process.execPath, [bundledBinary('etcdctl'), ...args], { env, stdio: 'ignore' });
  const firstContacted = await new Promise((resolve) => {
    member.on('connection', () => resolve('the member'));
    proxy.on('connection', () => resolve('the proxy'));
    child.on('exit', () => resolve('neither'));
  });
  child.kill('SIGKILL');
  member.close();
  proxy.close();
  expect(firstContacted).toBe('the member');
});
