import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseOptions } from '../../base/options.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { emulatedVersion } from './emulated-version.ts';
import { kubeletOptions } from './options.ts';

function versionWith(content: string | undefined, ...flags: string[]) {
  const directory = temporaryDirectory('kubelet-');
  if (content !== undefined) writeFileSync(path.join(directory, 'emulated-version'), content);
  return emulatedVersion(parseOptions(kubeletOptions, [`--config=${directory}/config.yaml`, ...flags]));
}

test('the version comes from the flag, or else from the file next to the configuration, or else is 1.36', () => {
  expect(versionWith('1.38\n', '--emulated-version=1.37')).toBe('1.37');
  expect(versionWith('1.38\n')).toBe('1.38');
  expect(versionWith(undefined)).toBe('1.36');
});

test.each(['1.12\n', 'new\n', ''])('the error for the content %j names the file', (content) => {
  expect(() => versionWith(content)).toThrow(/^cannot read the Kubernetes version from \S+\/emulated-version: /);
});
