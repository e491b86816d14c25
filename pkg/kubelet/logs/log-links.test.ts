import { readdirSync, symlinkSync } from 'node:fs';
import { stub } from '../../base/testing/stub.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { webPod } from '../testing/web-pod.ts';
import { linkRunning, logLinkName, removeDeadLinks } from './log-links.ts';

test('restores the links of running containers, and removes only dead links to logs', async () => {
  const directory = temporaryDirectory('links-');
  const containers = [
    { name: 'app', id: '1', state: 'CONTAINER_RUNNING', logPath: __filename },
    { name: 'app', id: '2', state: 'CONTAINER_EXITED', logPath: __filename },
    { name: 'app', id: '3', state: 'CONTAINER_RUNNING', logPath: '' },
  ];
  await linkRunning(directory, [stub({ name: 'web', namespace: 'shop', containers })]);
  for (const name of ['dead.log', 'other']) symlinkSync('absent', `${directory}/${name}`);
  await removeDeadLinks(directory);
  expect(readdirSync(directory)).toEqual(['other', 'web_shop_app-1.log']);
});

test('shortens a name to what a file system allows', () => {
  expect(logLinkName(webPod({}, { name: 'a'.repeat(253) }), 'app', '1')).toBe(`${'a'.repeat(251)}.log`);
});
