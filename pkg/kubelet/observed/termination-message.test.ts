import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { ContainerStatus } from '../../cri/client/messages.ts';
import { messagePathAnnotation } from '../contracts/labels.ts';
import { terminationMessage } from './termination-message.ts';

test('a long termination message keeps its last 4096 bytes', async () => {
  const directory = await mkdtemp(path.join(tmpdir(), 'message-'));
  const file = path.join(directory, 'message');
  await writeFile(file, `${'x'.repeat(5000)}the cause`);
  const status = {
    annotations: { [messagePathAnnotation]: '/m' },
    mounts: [{ container_path: '/m', host_path: file }],
  };
  const message = await terminationMessage(status as unknown as ContainerStatus);
  await rm(directory, { recursive: true });
  expect(message).toBe('the cause'.padStart(4096, 'x'));
});
