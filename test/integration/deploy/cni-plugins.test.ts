import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { cniConfig, cniNetworkName } from '../../../pkg/addons/pod-network/cni-config.ts';
import { jsonObjects } from '../../../pkg/base/json.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

const scripts = path.resolve(__dirname, '../../../deploy/node/cni');
const { plugins, cniVersion, name } = cniConfig(cniNetworkName, ['172.16.0.0/24'], 1500, false);
const prevResult = { cniVersion, dns: {}, ips: [{ address: '172.16.0.2/24', version: '4' }] };

describe.each(['portmap', 'bandwidth'])('the script for %s', (type) => {
  /** Returns the plugin's input as libcni writes it, with sorted keys. */
  function inputWith(fields: object = {}): string {
    const plugin = jsonObjects(plugins).find((candidate) => candidate['type'] === type);
    const entries = Object.entries({ ...plugin, cniVersion, name, prevResult, ...fields });
    return JSON.stringify(Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1))));
  }

  /** The plugin prints its input, and exits with 7. */
  function run(command: string, input: string): { readonly stdout: string; readonly status: number | null } {
    const directory = temporaryDirectory('cni-');
    writeFileSync(path.join(directory, type), '#!/bin/sh\ncat\nexit 7\n', { mode: 0o755 });
    const env = { PATH: process.env['PATH'], CNI_COMMAND: command, CNI_PATH: `${scripts}:${directory}` };
    const { stdout, status } = spawnSync(path.join(scripts, type), { env, input, encoding: 'utf8' });
    return { stdout, status };
  }

  test('passes on the previous result for a pod that does not use the plugin', () => {
    expect(run('ADD', inputWith())).toEqual({ stdout: `${JSON.stringify(prevResult)}\n`, status: 0 });
    expect(run('DEL', inputWith())).toEqual({ stdout: '', status: 0 });
    expect(run('DEL', inputWith({ prevResult: undefined }))).toEqual({ stdout: '', status: 0 });
  });

  test.each([
    ['a pod that uses it', 'ADD', inputWith({ runtimeConfig: { text: '$HOME `id` \\n' } })],
    ['the deletion of that pod', 'DEL', inputWith({ runtimeConfig: {} })],
    ['a setting of the user', 'ADD', inputWith({ ingressRate: 1000 })],
    ['another command', 'CHECK', inputWith()],
    ['several lines', 'ADD', JSON.stringify({ type }, null, 2)],
  ])('runs the plugin with the same input for %s', (_, command, input) => {
    expect(run(command, input)).toEqual({ stdout: `${input}\n`, status: 7 });
  });
});
