import { writeFileSync } from 'node:fs';
import { linux, testWith } from '../../../base/testing/host-features.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { ProbeProcess } from './probe-process.ts';

testWith(linux)('the probe passes strings, buffers and errors to and from the kernel', async () => {
  const directory = temporaryDirectory('probe-');
  writeFileSync(`${directory}/file`, 'content');
  const workingDirectory = -100;
  const probe = await ProbeProcess.start(directory);
  try {
    const descriptor = await probe.call('open', 'openat', workingDirectory, 'file', 0);
    const buffer = Buffer.alloc(7);
    expect(await probe.call('read', 'read', descriptor, buffer, 7)).toBe(7);
    expect(String(buffer)).toBe('content');
    expect(await probe.call('read', 'read', descriptor, buffer, 7)).toBe(0);
    await expect(probe.call('open', 'openat', workingDirectory, 'absent', 0)).rejects.toThrow('cannot open (ENOENT)');
  } finally {
    await probe.stop();
  }
  await expect(probe.call('read', 'read')).rejects.toThrow('cannot read (EPIPE)');
  await expect(ProbeProcess.start(`${directory}/absent`)).rejects.toThrow('cannot run an executable (ENOENT)');
});
