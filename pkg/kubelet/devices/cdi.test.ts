import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { ContainerConfig } from '../../cri/client/messages.ts';
import { withCdiEdits } from './cdi-config.ts';
import { cdiEdits } from './cdi-files.ts';

let directory: string;
let directories: readonly string[];
beforeEach(() => {
  directory = temporaryDirectory('cdi-');
  directories = ['etc', 'run', 'absent'].map((name) => path.join(directory, name));
  for (const each of directories.slice(0, 2)) mkdirSync(each);
});

function write(name: string, content: unknown): void {
  writeFileSync(path.join(directory, name), typeof content === 'string' ? content : JSON.stringify(content));
}
const edits = async (...names: readonly string[]): Promise<unknown> => cdiEdits(new Set(names), directories);

test('resolves devices by kind and name, with spec-level edits first', async () => {
  write(
    'etc/vendor.yaml',
    'kind: vendor.com/gpu\ncontainerEdits: {env: [ALL=1]}\ndevices:\n- {name: a, containerEdits: {env: [A=1]}}\n- {name: b}',
  );
  write('run/vendor.txt', 'not read');
  expect(await edits('vendor.com/gpu=a', 'vendor.com/gpu=b')).toEqual([{ env: ['ALL=1'] }, { env: ['A=1'] }, {}]);
});

test('the later directory wins; duplicate and missing devices are rejected', async () => {
  const device = (value: string): unknown => ({
    kind: 'v.com/x',
    devices: [{ name: 'a', containerEdits: { env: [value] } }],
  });
  write('etc/1.json', device('A=1'));
  write('run/1.json', device('A=2'));
  expect(await edits('v.com/x=a')).toEqual([{ env: ['A=2'] }]);
  write('run/2.json', device('A=3'));
  write('run/3.json', '{');
  await expect(edits('v.com/x=a', 'v.com/x=b')).rejects.toThrow(
    /^unresolvable CDI devices v.com\/x=a, v.com\/x=b \(.*3.json: /,
  );
});

const config = {
  envs: [
    { key: 'A', value: 'own' },
    { key: 'B', value: 'own' },
  ],
  mounts: [],
  linux: { resources: {}, security_context: { supplemental_groups: [5] } },
} as unknown as ContainerConfig;

test('a container gets the variables, devices, mounts and groups', () => {
  const changed = withCdiEdits(config, [
    {
      env: ['A=x=y', 'EMPTY='],
      deviceNodes: [{ path: '/dev/a' }, { path: '/dev/b', hostPath: '/dev/c', permissions: 'r' }],
    },
    { mounts: [{ hostPath: '/lib/a', containerPath: '/a', options: ['ro', 'bind'] }], additionalGids: [5, 6] },
  ]);
  expect(changed).toMatchObject({
    envs: [
      { key: 'B', value: 'own' },
      { key: 'A', value: 'x=y' },
      { key: 'EMPTY', value: '' },
    ],
    devices: [
      { container_path: '/dev/a', host_path: '/dev/a', permissions: 'rwm' },
      { container_path: '/dev/b', host_path: '/dev/c', permissions: 'r' },
    ],
    mounts: [{ container_path: '/a', host_path: '/lib/a', readonly: true }],
    linux: { security_context: { supplemental_groups: [5, 6] } },
  });
});

test('rejects edits that the runtime cannot apply', () => {
  const hooks = { env: [], hooks: [{ hookName: 'createContainer', path: '/bin/hook' }] };
  expect(() => withCdiEdits(config, [hooks])).toThrow('require a runtime with CDI support (hooks)');
});
