import { chmodSync, statSync, writeFileSync } from 'node:fs';
import { connect, type Server } from 'node:net';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { sandboxFiles } from '../../model/state/layout.ts';
import { dashboardUrl, listenForDashboard } from './dashboard-port.ts';

let directory = '';
const port = (): number | undefined => sandboxFiles.dashboard.read(directory)?.port;
const open: Server[] = [];
beforeEach(() => {
  directory = temporaryDirectory('page-port-');
});
afterEach(() => {
  for (const server of open.splice(0)) server.close();
});

async function listen(): Promise<Server> {
  const server = await listenForDashboard(directory);
  open.push(server);
  return server;
}

test('the dashboard keeps its address when the cluster restarts', async () => {
  expect([port(), dashboardUrl(directory)]).toEqual([undefined, undefined]);
  const server = await listen();
  const address = dashboardUrl(directory);
  expect(address).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/dashboard\/#token=[-\w]{32}$/);
  expect(statSync(path.join(directory, 'dashboard.json')).mode & 0o777).toBe(0o600);
  await new Promise((resolve) => server.close(resolve));
  await listen();
  expect(dashboardUrl(directory)).toBe(address);
});

test('the dashboard moves to another port if its port is taken, and keeps its token', async () => {
  await listen();
  const first = port();
  const token = dashboardUrl(directory)?.split('#')[1];
  await listen();
  expect(port()).not.toBe(first);
  expect(dashboardUrl(directory)).toContain(token);
});

test('there is no address if the state file is unreadable', () => {
  writeFileSync(path.join(directory, 'dashboard.json'), '{');
  chmodSync(path.join(directory, 'dashboard.json'), 0o600);
  expect(dashboardUrl(directory)).toBeUndefined();
});

test('a client that connects before the forwarder runs is disconnected', async () => {
  await listen();
  expect(await text(connect(port() ?? 0, '127.0.0.1'))).toBe('');
});
