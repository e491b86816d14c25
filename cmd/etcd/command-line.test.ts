import { writeFileSync } from 'node:fs';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { gatherFlags } from './command-line.ts';
import { etcdOptions } from '../../pkg/etcd/flags/options.ts';

const file = `${temporaryDirectory('etcd-')}/config.yaml`;

function withConfig(text: string, argv = [`--config-file=${file}`]): ReturnType<typeof gatherFlags> {
  writeFileSync(file, text);
  return gatherFlags(argv, { ETCD_NAME: 'ignored' }, etcdOptions);
}

test('flags with one dash or two take precedence over the environment', () => {
  const env = { ETCD_NAME: 'b', ETCD_DATA_DIR: '/data', ETCD_LOG_LEVEL: '', ETCD_COLOR: 'red', HOME: '/' };
  expect(gatherFlags(['-name', '-other'], env, etcdOptions)).toEqual({
    argv: ['--data-dir=/data', '--name', '-other'],
    warnings: ['the flag --name counts, ETCD_NAME is ignored', 'unrecognized environment variable ETCD_COLOR=red'],
  });
});

test.each([
  ['name:', []],
  ['snapshot-count: 5', ['--snapshot-count=5']],
  ['watch-progress-notify-interval: 5', ['--watch-progress-notify-interval=5ns']],
  ['peer-transport-security: {allowed-cn: [a, b]}', ['--peer-cert-allowed-cn=a,b']],
])('reads "%s" from a file', (text, argv) => {
  expect(withConfig(text)).toEqual({ argv, warnings: [] });
});

test('a file replaces the other flags', () => {
  expect(withConfig('name: a', ['--config-file', file, '--name=b'])).toEqual({
    argv: ['--name=a'],
    warnings: ['flags other than --config-file are ignored: name'],
  });
});

test.each([
  ['[', 'cannot be read as YAML'],
  ['[]', 'contains no settings'],
  ['a', 'contains no settings'],
  ['color: red', 'unknown setting "color"'],
  ['name: {}', 'must be a single value'],
])('rejects the file "%s"', (text, message) => {
  expect(() => withConfig(text)).toThrow(message);
});
