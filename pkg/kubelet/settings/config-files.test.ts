import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { readConfigFiles } from './config-files.ts';

const directory = temporaryDirectory('kubelet-config-');

const header = 'apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n';
const write = (name: string, text: string): string => {
  const file = path.join(directory, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text);
  return file;
};

test('files in --config-dir override --config in alphabetical order', () => {
  const main = write(
    'config.yaml',
    `${header}maxPods: 20\nsystemReserved: {cpu: 100m, memory: 1Gi}\nclusterDNS: [10.0.0.1]\n`,
  );
  const text = 'not: read\n';
  write('drop-ins/20-later.conf', `${header}systemReserved: {memory: 2Gi}\nclusterDNS: [10.0.0.3]\n`);
  write('drop-ins/10-first.conf', `${header}port: 10260\nclusterDNS: [10.0.0.2, 10.0.0.4]\n`);
  write('drop-ins/15-folder/ports.conf', `${header}port: 10270\n`);
  const skipped = write('drop-ins/README', text);
  expect(readConfigFiles(main, path.join(directory, 'drop-ins'))).toEqual({
    fields: {
      apiVersion: 'kubelet.config.k8s.io/v1beta1',
      kind: 'KubeletConfiguration',
      maxPods: 20,
      port: 10270,
      systemReserved: { cpu: '100m', memory: '2Gi' },
      clusterDNS: ['10.0.0.3'],
    },
    skipped: [skipped],
  });
});

test('rejects an invalid drop-in file, or one without apiVersion and kind, by name', () => {
  write('unnamed/a.conf', 'maxPods: 3\n');
  expect(() => readConfigFiles('', path.join(directory, 'unnamed'))).toThrow(
    /dropin file, path: .*a\.conf.*expected apiVersion/,
  );
  write('broken/b.conf', '{');
  expect(() => readConfigFiles('', path.join(directory, 'broken'))).toThrow(/dropin file, path: .*b\.conf/);
  expect(() => readConfigFiles('', path.join(directory, 'missing'))).toThrow(/drop-in directory .*missing/);
  expect(() => readConfigFiles(path.join(directory, 'none.yaml'), '')).toThrow(/config file, path: .*none\.yaml/);
});
